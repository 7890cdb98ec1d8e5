using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Guesses, below feature level 5, which replicas hold all vectors. The guess uses applied indexes to tell whether the
/// log was compacted. It can be wrong, because these indexes show only writes, while elections fill the log too. So
/// routes may rely on a guess, but removals need a <see cref="Level4Proof"/>.
/// </summary>
internal static class Level4Guess
{
    /// <summary>Whether a replica probably holds all vectors.</summary>
    public static bool IsProbablyComplete(in Replica replica)
    {
        if (CopyProof.WasNeverWrittenTo(replica.State, replica.Shard) || replica.WasSentFullSnapshots)
        {
            return true;
        }

        var appliedIndex = replica.AppliedIndex;
        var isIndexKnown = appliedIndex != 0;
        if (isIndexKnown && MayNeedSnapshot(replica.State, replica.Shard, replica.WorkerId, appliedIndex))
        {
            return false;
        }

        return HasShortLog(replica) || HasHighestVectorCount(replica);
    }

    /// <summary>
    /// Whether a replica at the given applied index is so far behind that it probably gets a snapshot instead of log
    /// entries. The snapshot may contain no vectors.
    /// </summary>
    public static bool MayNeedSnapshot(IPlacementState state, Shard shard, ulong workerId, ulong appliedIndex)
    {
        var highest = CopyProof.GetHighestAppliedIndex(state, shard, exceptId: workerId);
        var isLogCompacted = highest >= CopyEvidence.CompactionStartIndex;
        var isFarBehind = highest > appliedIndex + CopyEvidence.MaxMissedEntries;
        return isLogCompacted && isFarBehind;
    }

    // Whether the log is too short to have been compacted.
    private static bool HasShortLog(in Replica replica)
    {
        var hasFewWrites = replica.AppliedIndex is > 0 and < CopyEvidence.CompactionStartIndex;
        if (replica.State.FeatureLevel < FeatureLevels.ProvenRemovals)
        {
            return hasFewWrites;
        }

        // The applied index shows only the last write. The id of the last configuration change is a log index too.
        return hasFewWrites && replica.Shard.ConfigChangeId <= CopyEvidence.CompactionStartIndex;
    }

    // A replica probably misses nothing if it reports at least as many vectors as the others.
    private static bool HasHighestVectorCount(in Replica replica)
    {
        if (replica.VectorCount is not { } vectorCount)
        {
            return false;
        }

        // A copy that is recorded as complete shows how many vectors there should be. If the shard has no such copy,
        // any replica could hold the most vectors.
        var hasReference = replica.State.GetReplicas(replica.Shard).Any(other => other.IsRecordedAsComplete);
        return hasReference
            ? ReachesCountsOfCompleteCopies(replica, vectorCount)
            : ReachesCountsOfAllOthers(replica, vectorCount);
    }

    // True if no other complete copy has more vectors, and at least one of them has a current count.
    private static bool ReachesCountsOfCompleteCopies(in Replica replica, long vectorCount)
    {
        var isAnyCountCurrent = false;
        foreach (var other in replica.State.GetReplicas(replica.Shard))
        {
            // IsComplete asks for more than the record: it also rules out a mark, a lost disk and a recent restart.
            if (other.WorkerId == replica.WorkerId || !other.IsComplete)
            {
                continue;
            }

            if (HasMoreVectors(other, vectorCount))
            {
                return false;
            }

            isAnyCountCurrent |= HasCurrentCount(other);
        }

        return isAnyCountCurrent;
    }

    // True if there are other replicas, none of them has more vectors, and all of them have current counts.
    private static bool ReachesCountsOfAllOthers(in Replica replica, long vectorCount)
    {
        var hasOtherReplica = false;
        foreach (var other in replica.State.GetReplicas(replica.Shard))
        {
            if (other.WorkerId == replica.WorkerId)
            {
                continue;
            }

            if (HasMoreVectors(other, vectorCount) || !HasCurrentCount(other))
            {
                return false;
            }

            hasOtherReplica = true;
        }

        return hasOtherReplica;
    }

    private static bool HasMoreVectors(in Replica replica, long vectorCount) =>
        replica.VectorCount is { } reportedCount && reportedCount > vectorCount;

    // The count of an offline or hung replica may be outdated.
    private static bool HasCurrentCount(in Replica replica) =>
        replica is { VectorCount: not null, IsLive: true, IsHung: false };
}
