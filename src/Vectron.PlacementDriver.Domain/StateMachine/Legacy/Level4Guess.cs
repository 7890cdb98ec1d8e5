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
    /// <summary>Whether a replica that has caught up probably holds all vectors.</summary>
    public static bool IsProbablyComplete(in Replica replica)
    {
        var appliedIndex = replica.AppliedIndex;
        if (CopyProof.WasNeverWrittenTo(replica.State, replica.Shard) || replica.WasSentFullSnapshots)
        {
            return true;
        }

        if (appliedIndex != 0 && MayNeedSnapshot(replica.State, replica.Shard, replica.WorkerId, appliedIndex))
        {
            return false;
        }

        return HasShortLog(replica) || HasHighestVectorCount(replica);
    }

    /// <summary>
    /// Whether a replica at the given applied index is so far behind that it probably gets a snapshot instead of log entries.
    /// </summary>
    public static bool MayNeedSnapshot(IPlacementState state, Shard shard, ulong workerId, ulong appliedIndex)
    {
        var highest = CopyProof.GetHighestAppliedIndex(state, shard, exceptId: workerId);
        return highest >= CopyEvidence.CompactionStartIndex && highest > appliedIndex + CopyEvidence.MaxMissedEntries;
    }

    // Whether the log is too short to have been compacted. The applied index shows only the last write, so the id of
    // the last configuration change, which is also a log index, is checked too.
    private static bool HasShortLog(in Replica replica) =>
        replica.AppliedIndex is > 0 and < CopyEvidence.CompactionStartIndex
        && (replica.State.FeatureLevel < FeatureLevels.ProvenRemovals || replica.Shard.ConfigChangeId <= CopyEvidence.CompactionStartIndex);

    // Whether no other complete replica has reported more vectors, and at least one of them has a current count. If no
    // replica is even recorded as complete, all other replicas are compared, and each needs a current count.
    // The count of an offline or hung replica may be outdated, so it can speak against this replica, but not for it.
    private static bool HasHighestVectorCount(in Replica replica)
    {
        if (replica.VectorCount is not { } vectorCount)
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        var mustCompareAll = !replicas.Any(other => other.IsRecordedAsComplete);
        var (comparedReplicas, replicasWithCurrentCount) = (0, 0);
        foreach (var other in replicas)
        {
            if (other.WorkerId != replica.WorkerId && (mustCompareAll || other.IsComplete))
            {
                if (other.VectorCount > vectorCount)
                {
                    return false;
                }

                comparedReplicas++;
                replicasWithCurrentCount += other is { VectorCount: not null, IsLive: true, IsHung: false } ? 1 : 0;
            }
        }

        var lacksRequiredCount = mustCompareAll && replicasWithCurrentCount != comparedReplicas;
        return replicasWithCurrentCount > 0 && !lacksRequiredCount;
    }
}
