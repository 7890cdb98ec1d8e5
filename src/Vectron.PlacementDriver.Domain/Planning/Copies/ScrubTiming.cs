using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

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
        var wantedRevision = ScrubNeeds.FindWantedRevision(snapshot, shard);
        var isWanted = wantedRevision.HasValue;
        var isWantedSinceLastVisit = wantedRevision > scrub.VisitRevision;

        // A shard does not go first if its last visit missed a replica. Otherwise a hung worker, whose every heartbeat
        // raises the wanted revision, would keep all other shards waiting.
        var missedReplica = LastVisitMissedReplica(scrub);
        if (isWantedSinceLastVisit && !missedReplica)
        {
            return Urgency.NewlyWanted;
        }

        // A scrubber must not spend its whole rate on a few busy shards.
        if (sinceVisitMs < MinPauseMs)
        {
            return null;
        }

        // While a worker is away, repeated visits would only keep the other workers busy.
        var wouldMissAgain = missedReplica && snapshot.GetReplicas(shard).Any(IsStillAway);
        if (wouldMissAgain && sinceVisitMs < WorkerAwayPauseMs)
        {
            return null;
        }

        if (sinceVisitMs >= GetPauseBeforeElevatedVisitMs(snapshot, shard, scrub, isWanted))
        {
            return Urgency.Elevated;
        }

        var isRoutineVisitDue = sinceVisitMs >= DayMs || missedReplica;
        return isRoutineVisitDue ? Urgency.Routine : null;
    }

    private static bool LastVisitMissedReplica(ScrubRecord scrub)
    {
        // A visit that reads all replicas is a comparison, and advances both revisions.
        var hasReadAllReplicas = scrub.ComparedRevision >= scrub.VisitRevision;
        var foundAllEmpty = scrub.WasEmpty == true;
        return !hasReadAllReplicas && !foundAllEmpty;
    }

    private static bool IsStillAway(Replica replica) =>
        FindWorkerWithDisk(replica) is { Healthy: false } worker && !HasStartedSinceVisit(worker, replica.Shard.Scrub!);

    private static long GetPauseBeforeElevatedVisitMs(
        PlacementSnapshot snapshot, Shard shard, ScrubRecord scrub, bool isWanted)
    {
        var appliedIndex = CopyProof.GetHighestAppliedIndex(snapshot, shard);
        var wasWritten = appliedIndex != scrub.AppliedIndex;

        // A wanted scrub is repeated soon, unless the shard is empty and has nothing to compare.
        var mayHoldVectors = wasWritten || scrub.WasEmpty != true;
        var needsRepeat = isWanted && mayHoldVectors;
        if (needsRepeat || MayHaveChangedMuch(snapshot, shard, scrub, appliedIndex))
        {
            return MinPauseMs;
        }

        // A few writes can wait, because a replica that misses a few entries catches up from the log and loses nothing.
        if (wasWritten || MayHaveChangedUnseen(snapshot, shard, scrub))
        {
            return FewWritesPauseMs;
        }

        // An unchanged shard is overdue after two days. It is elevated half a day earlier, so that changed shards
        // cannot keep it waiting until then.
        return NearlyOverduePauseMs;
    }

    private static bool MayHaveChangedMuch(
        PlacementSnapshot snapshot, Shard shard, ScrubRecord scrub, ulong appliedIndex)
    {
        var isUnscrubbedSinceRestoreImportOrFreeze = shard.NeedsScrub;
        if (isUnscrubbedSinceRestoreImportOrFreeze)
        {
            return true;
        }

        var hasManyWrites = appliedIndex >= scrub.AppliedIndex + CopyEvidence.MaxMissedEntries;
        return hasManyWrites || snapshot.GetReplicas(shard).Any(IsNewOrRestarted);
    }

    // A restart can damage a search index without any write.
    private static bool IsNewOrRestarted(Replica replica)
    {
        if (FindWorkerWithDisk(replica) is not { } worker)
        {
            return false;
        }

        var scrub = replica.Shard.Scrub!;
        return HasStartedSinceVisit(worker, scrub) || !scrub.ComparedIds.Contains(worker.Id);
    }

    // An unchanged applied index is not relied on if the copies differed, or if a worker does not report its index.
    private static bool MayHaveChangedUnseen(PlacementSnapshot snapshot, Shard shard, ScrubRecord scrub) =>
        scrub.Differences is not null || snapshot.GetReplicas(shard).Any(ReportsNoAppliedIndex);

    private static bool ReportsNoAppliedIndex(Replica replica)
    {
        if (FindWorkerWithDisk(replica) is not { } worker)
        {
            return false;
        }

        return worker.IsBasic || !ReplicaIndexes.AreReported(worker);
    }

    private static Worker? FindWorkerWithDisk(in Replica replica) => replica.IsDiskLost ? null : replica.Worker;

    private static bool HasStartedSinceVisit(Worker worker, ScrubRecord scrub) =>
        worker.RegisteredUnixMs > scrub.VisitUnixMs;
}
