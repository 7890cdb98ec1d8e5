using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Decides whether one shard is due for a visit, which is a scrub of any kind, and how urgently.</summary>
/// <remarks>
/// A scrub is <em>wanted</em> while a distrusted copy or a removal waits for one. Only a scrub that begins at the
/// <em>wanted revision</em> or later can end that wait.
/// </remarks>
internal static class ScrubTiming
{
    public const long DayMs = 86_400_000;

    // Each pause is counted from the shard's last visit.
    private const long MinPauseMs = 10_000;
    private const long FewWritesPauseMs = 600_000;
    private const long WorkerAwayPauseMs = FewWritesPauseMs;
    private const long RoutinePauseMs = DayMs;

    // An unchanged shard is overdue after two days. It is elevated half a day earlier, so that changed shards cannot
    // keep it waiting until then.
    private const long NearlyOverduePauseMs = 3 * DayMs / 2;

    /// <summary>The order in which due shards are visited.</summary>
    public enum Urgency
    {
        /// <summary>A distrusted copy or a removal waits for a scrub, and no visit has tried to serve it yet.</summary>
        NewlyWanted,

        /// <summary>The shard goes ahead of the routine visits, usually because its copies may have changed.</summary>
        Elevated,

        /// <summary>The shard can wait for all others.</summary>
        Routine,
    }

    /// <summary>Returns how urgent a visit is; null if the shard is not due.</summary>
    public static Urgency? FindUrgency(PlacementSnapshot snapshot, Shard shard, long nowUnixMs) =>
        shard.Scrub is { } scrub
            ? FindUrgencyOfNextVisit(snapshot, shard, scrub, sinceVisitMs: nowUnixMs - scrub.VisitUnixMs)
            : GetUrgencyOfFirstVisit(snapshot, shard);

    /// <summary>Does the same for a shard whose split or merge lacks only a scrub.</summary>
    public static Urgency? FindUrgencyBeforeSplit(Shard shard, long nowUnixMs) => shard.Scrub switch
    {
        { } scrub when nowUnixMs - scrub.VisitUnixMs < MinPauseMs => null,
        { } scrub when LastVisitMissedReplica(scrub) || scrub.WasEmpty == true => Urgency.Elevated,
        _ => Urgency.NewlyWanted,
    };

    private static Urgency GetUrgencyOfFirstVisit(PlacementSnapshot snapshot, Shard shard)
    {
        if (ScrubNeeds.FindWantedRevision(snapshot, shard) is not null)
        {
            return Urgency.NewlyWanted;
        }

        return ShardContents.WasNeverWritten(snapshot, shard) ? Urgency.Routine : Urgency.Elevated;
    }

    private static Urgency? FindUrgencyOfNextVisit(
        PlacementSnapshot snapshot, Shard shard, ScrubRecord scrub, long sinceVisitMs)
    {
        // A shard does not go first if its last visit missed a replica. Otherwise a hung worker, whose every heartbeat
        // raises the wanted revision, would keep all other shards waiting.
        var wantedRevision = ScrubNeeds.FindWantedRevision(snapshot, shard);
        var missedReplica = LastVisitMissedReplica(scrub);
        if (wantedRevision is { } revision && revision > scrub.VisitRevision && !missedReplica)
        {
            return Urgency.NewlyWanted;
        }

        if (MustWait(snapshot, shard, missedReplica, sinceVisitMs))
        {
            return null;
        }

        // A wanted scrub is repeated, unless the shard is still empty and has nothing to compare.
        var appliedIndex = CopyProof.GetHighestAppliedIndex(snapshot, shard);
        var isStillEmpty = scrub.WasEmpty == true && appliedIndex == scrub.AppliedIndex;
        if (wantedRevision.HasValue && !isStillEmpty)
        {
            return Urgency.Elevated;
        }

        return ChangeSinceVisit.Estimate(snapshot, shard, scrub, appliedIndex) switch
        {
            ChangeSinceVisit.Extent.Much => Urgency.Elevated,
            ChangeSinceVisit.Extent.Little when sinceVisitMs >= FewWritesPauseMs => Urgency.Elevated,
            ChangeSinceVisit.Extent.None when sinceVisitMs >= NearlyOverduePauseMs => Urgency.Elevated,
            ChangeSinceVisit.Extent.None when sinceVisitMs >= RoutinePauseMs => Urgency.Routine,
            _ when missedReplica => Urgency.Routine,
            _ => null,
        };
    }

    private static bool LastVisitMissedReplica(ScrubRecord scrub)
    {
        // A comparison advances both revisions. An empty visit resets ComparedRevision, so it is tested separately.
        var hasReadAllReplicas = scrub.ComparedRevision >= scrub.VisitRevision;
        var foundAllEmpty = scrub.WasEmpty == true;
        return !hasReadAllReplicas && !foundAllEmpty;
    }

    private static bool MustWait(PlacementSnapshot snapshot, Shard shard, bool missedReplica, long sinceVisitMs)
    {
        // A scrubber must not spend its whole rate on a few busy shards.
        if (sinceVisitMs < MinPauseMs)
        {
            return true;
        }

        // While a worker is away, repeated visits would only keep the other workers busy.
        var wouldMissAgain = missedReplica && snapshot.GetReplicas(shard).Any(IsStillAway);
        return wouldMissAgain && sinceVisitMs < WorkerAwayPauseMs;
    }

    // A worker that has started since the visit has come back, even if it is unhealthy now.
    private static bool IsStillAway(Replica replica) =>
        replica is { IsDiskLost: false, Worker: { Healthy: false } worker }
        && !ChangeSinceVisit.HasStartedSinceVisit(worker, replica.Shard.Scrub!);
}
