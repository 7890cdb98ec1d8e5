using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Decides which shards to scrub next, and which have gone without a clean scrub for too long.</summary>
public static class ScrubSchedule
{
    /// <summary>How long a shard that can lose vectors unnoticed may go without a clean scrub.</summary>
    public const long OverdueAfterMs = 2 * DayMs;

    private const long DayMs = 86_400_000;

    // Keeps a scrubber from spending its whole rate on a few busy shards.
    private const long MinPauseMs = 10_000;

    // If written shards take the whole rate, a quiet one must still get its turn before it is overdue.
    private const long MaxPauseMs = 3 * DayMs / 2;

    private enum Urgency
    {
        Wanted,
        Changed,
        Routine,
    }

    /// <summary>
    /// The shards that are due. First come those with a doubt or a waiting removal, then those that were written or restarted
    /// since their last scrub, then the rest once a day. Within each group, the longest wait comes first.
    /// </summary>
    public static IEnumerable<Shard> FindDue(PlacementSnapshot snapshot, long nowUnixMs, int limit) => snapshot.Shards.Values
        .Select(shard => (Shard: shard, Urgency: FindUrgency(snapshot, shard, nowUnixMs)))
        .Where(due => due.Urgency is not null)
        .OrderBy(due => (due.Urgency, due.Shard.Scrub?.VisitUnixMs ?? 0))
        .Take(limit)
        .Select(due => due.Shard);

    /// <summary>The highest applied index that a replica has reported. A scrub records it, so that later writes show.</summary>
    public static ulong GetAppliedIndex(PlacementSnapshot snapshot, Shard shard) => CopyProof.GetHighestAppliedIndex(snapshot, shard);

    /// <summary>Whether a shard has another copy to compare with.</summary>
    internal static bool HasSeveralCopies(PlacementSnapshot snapshot, Shard shard) =>
        shard.Replicas.Length > 1 || WorkerCopies.FindSearchOnlyWorkers(snapshot, shard.Id).Any();

    /// <summary>How long a shard has gone without a clean scrub, or has existed without one.</summary>
    internal static long GetAgeMs(PlacementSnapshot snapshot, Shard shard) =>
        snapshot.ClockUnixMs - (shard.Scrub is { CleanUnixMs: > 0 } scrub ? scrub.CleanUnixMs : snapshot.Collections[shard.Collection].CreatedUnixMs);

    /// <summary>Whether only regular scrubs can show that a replica has missed writes.</summary>
    internal static bool NeedsRegularScrubs(PlacementSnapshot snapshot, Shard shard) =>
        snapshot.FeatureLevel >= FeatureLevels.ContinuousScrubs
        && shard is { Bootstrapped: true, Replicas.Length: > 1 }
        && snapshot.GetReplicas(shard).Any(static replica => replica.Worker is { HasFullSnapshots: false })
        && !ShardContents.WasNeverWritten(snapshot, shard);

    private static Urgency? FindUrgency(PlacementSnapshot snapshot, Shard shard, long nowUnixMs)
    {
        if (!HealthContext.ShouldCheck(shard) || !shard.Bootstrapped || !HasSeveralCopies(snapshot, shard))
        {
            return null;
        }

        // A shard goes first only once for each cause. Otherwise a worker that is down would keep all other shards waiting.
        var wantedRevision = ScrubNeeds.FindWantedRevision(snapshot, shard);
        if (wantedRevision > (shard.Scrub?.VisitRevision ?? -1))
        {
            return Urgency.Wanted;
        }

        if (shard.Scrub is not { } scrub)
        {
            return ShardContents.WasNeverWritten(snapshot, shard) ? Urgency.Routine : Urgency.Changed;
        }

        var pauseMs = nowUnixMs - scrub.VisitUnixMs;
        return pauseMs < MinPauseMs ? null
            : wantedRevision is not null || shard.NeedsScrub || pauseMs >= MaxPauseMs || MayHaveChanged(snapshot, shard, scrub) ? Urgency.Changed
            : pauseMs >= DayMs || scrub.ComparedRevision < scrub.VisitRevision ? Urgency.Routine
            : null;
    }

    // A restart can damage an index without any write. Basic workers report no writes at all.
    private static bool MayHaveChanged(PlacementSnapshot snapshot, Shard shard, ScrubRecord scrub)
    {
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            if (replica is { IsDiskLost: false, Worker: { } worker }
                && (worker.IsBasic || worker.RegisteredUnixMs > scrub.VisitUnixMs || !scrub.ComparedIds.Contains(worker.Id)))
            {
                return true;
            }
        }

        return GetAppliedIndex(snapshot, shard) != scrub.AppliedIndex;
    }
}
