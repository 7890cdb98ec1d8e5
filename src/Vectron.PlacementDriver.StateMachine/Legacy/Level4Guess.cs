using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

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
        if (replica.State.FeatureLevel < Level4.ProvenRemovals)
        {
            return hasFewWrites;
        }

        // The applied index shows only the last write. The id of the last configuration change is a log index too.
        return hasFewWrites && replica.Shard.ConfigChangeId <= CopyEvidence.CompactionStartIndex;
    }

    // A replica probably misses nothing if it reports at least as many vectors as the others.
    private static bool HasHighestVectorCount(in Replica replica)
    {
        if (Level12CountProof.FindCount(replica) is not { } vectorCount)
        {
            return false;
        }

        // Copies that are recorded as complete show how many vectors there should be. If none of them is usable
        // now, the answer is no. The other replicas count only if the shard has no recorded copy at all.
        var replicas = replica.State.GetReplicas(replica.Shard);
        var isAnyRecordedAsComplete = replicas.Any(candidate => candidate.IsRecordedAsComplete);
        return isAnyRecordedAsComplete
            ? ReachesCountsOfReferences(replica, vectorCount)
            : ReachesCountsOfAllOthers(replica, vectorCount);
    }

    // A reference is another copy that is complete right now: a mark, a lost disk or a recent restart rules it out.
    // Without a reference that has a current count, the answer is no.
    private static bool ReachesCountsOfReferences(in Replica replica, long vectorCount)
    {
        var hasCurrentReference = false;
        foreach (var other in replica.State.GetReplicas(replica.Shard))
        {
            var isReference = other.WorkerId != replica.WorkerId && other.IsCredible;
            if (!isReference)
            {
                continue;
            }

            if (HasMoreVectors(other, vectorCount))
            {
                return false;
            }

            hasCurrentReference |= HasCurrentCount(other);
        }

        return hasCurrentReference;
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
        Level12CountProof.FindCount(replica) is { } reportedCount && reportedCount > vectorCount;

    // The count of an offline or hung replica may be outdated.
    private static bool HasCurrentCount(in Replica replica) =>
        Level12CountProof.FindCount(replica) is not null && replica is { IsLive: true, IsHung: false };
}
