using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Estimates how much a shard's copies may have changed since a scrub last visited them.</summary>
internal static class ChangeSinceVisit
{
    public enum Extent
    {
        None,
        Little,
        Much,
    }

    public static Extent Estimate(PlacementSnapshot snapshot, Shard shard, ScrubRecord scrub, ulong appliedIndex)
    {
        // NeedsScrub means that no scrub has run since a restore, an import or the end of a freeze.
        var hasManyWrites = appliedIndex >= scrub.AppliedIndex + CopyEvidence.MaxMissedEntries;
        if (shard.NeedsScrub || hasManyWrites || snapshot.GetReplicas(shard).Any(IsNewOrRestarted))
        {
            return Extent.Much;
        }

        // A replica that misses a few writes catches up from the log and loses nothing.
        if (appliedIndex != scrub.AppliedIndex)
        {
            return Extent.Little;
        }

        // An unchanged applied index is not relied on if the copies differed, or if a worker does not report its index.
        var mayHaveChanged = scrub.Differences is not null || snapshot.GetReplicas(shard).Any(ReportsNoAppliedIndex);
        return mayHaveChanged ? Extent.Little : Extent.None;
    }

    public static bool HasStartedSinceVisit(Worker worker, ScrubRecord scrub) =>
        worker.RegisteredUnixMs > scrub.VisitUnixMs;

    // A restart can damage a search index without any write.
    private static bool IsNewOrRestarted(Replica replica)
    {
        var scrub = replica.Shard.Scrub!;
        return replica is { IsDiskLost: false, Worker: { } worker }
            && (HasStartedSinceVisit(worker, scrub) || !scrub.ComparedIds.Contains(worker.Id));
    }

    private static bool ReportsNoAppliedIndex(Replica replica) =>
        replica is { IsDiskLost: false, Worker: { } worker } && (worker.IsBasic || !ReplicaIndexes.AreReported(worker));
}
