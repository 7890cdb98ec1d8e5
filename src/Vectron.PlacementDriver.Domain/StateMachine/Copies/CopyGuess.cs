using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Guesses which replicas hold all vectors, mostly from their applied indexes. An applied index counts only writes, but
/// elections fill the log too, so a guess can be wrong. It may steer routes, but never allows a removal: see
/// <see cref="CopyProof"/>.
/// </summary>
internal static class CopyGuess
{
    /// <summary>
    /// The log index at which workers start to compact a group's log. Until then, a new member receives the whole log.
    /// </summary>
    public const ulong CompactionStartIndex = 100;

    /// <summary>The maximum number of entries that a member can miss and still catch up from the log.</summary>
    public const ulong MaxMissedEntries = 50;

    /// <summary>Whether a replica that has caught up probably holds all vectors.</summary>
    public static bool IsProbablyComplete(in Replica replica)
    {
        var appliedIndex = replica.AppliedIndex;
        return CopyProof.WasNeverWrittenTo(replica.State, replica.Shard)
            || replica.WasSentFullSnapshots
            || ((appliedIndex == 0 || !MayNeedSnapshot(replica.State, replica.Shard, replica.WorkerId, appliedIndex))
                && (HasShortLog(replica) || HasHighestVectorCount(replica)));
    }

    /// <summary>
    /// Whether a replica at the given applied index is so far behind that it probably gets a snapshot instead of log entries.
    /// </summary>
    public static bool MayNeedSnapshot(IPlacementState state, Shard shard, ulong workerId, ulong appliedIndex) =>
        CopyProof.GetHighestAppliedIndex(state, shard, exceptId: workerId) is >= CompactionStartIndex and var highest && highest > appliedIndex + MaxMissedEntries;

    /// <summary>
    /// The replica that search-only workers copy from. This is the leader, unless the leader may be incomplete and
    /// another replica is complete. The result must depend only on the shard and the feature level, because assignment
    /// lists are cached.
    /// </summary>
    public static ulong FindCopySource(IPlacementState state, Shard shard)
    {
        if (shard.LeaderId == 0 || state.FeatureLevel < FeatureLevels.CompleteCopies || CanBeSource(shard.LeaderId))
        {
            return shard.LeaderId;
        }

        foreach (var id in shard.Replicas)
        {
            if (CanBeSource(id))
            {
                return id;
            }
        }

        return shard.LeaderId;

        bool CanBeSource(ulong id) => state.GetReplica(shard, id) is { IsRecordedAsComplete: true, IsMarked: false };
    }

    // The id of a configuration change is its true log index, so it can show that a log is longer than it seems.
    private static bool HasShortLog(in Replica replica) =>
        replica.AppliedIndex is > 0 and < CompactionStartIndex
        && (replica.State.FeatureLevel < FeatureLevels.ProvenRemovals || replica.Shard.ConfigChangeId <= CompactionStartIndex);

    // Compares the replica's vector count with the counts of the complete replicas. If no replica is complete, every
    // replica must report a count, and this one must be the highest. The count of an offline or hung replica is stale.
    private static bool HasHighestVectorCount(in Replica replica)
    {
        if (replica.VectorCount is not { } vectorCount)
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        var hasNoCompleteReplica = !replicas.Any(other => other.IsRecordedAsComplete);
        var (comparedReplicas, replicasWithCount) = (0, 0);
        foreach (var other in replicas)
        {
            if (other.WorkerId != replica.WorkerId && (hasNoCompleteReplica || other.IsComplete))
            {
                if (other.VectorCount > vectorCount)
                {
                    return false;
                }

                comparedReplicas++;
                replicasWithCount += other is { VectorCount: not null, IsLive: true, IsHung: false } ? 1 : 0;
            }
        }

        return replicasWithCount > 0 && (replicasWithCount == comparedReplicas || !hasNoCompleteReplica);
    }
}
