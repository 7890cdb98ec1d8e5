using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Proves that a replica is complete, which means that it holds all vectors of its shard. Proof is needed because many
/// workers write snapshots that contain no vectors. Once a Raft group has compacted its log, a new member receives a
/// snapshot instead of the log. The new replica may then be empty, although it reports the right index and can become
/// leader.
/// </summary>
/// <remarks>
/// The initial members of a shard are complete, unless they start after the shard has begun to serve
/// (see <see cref="CopyEvidence"/>). Any other member is complete once one of the following is true:
/// <list type="bullet">
/// <item>It holds as many vectors as the initial members.</item>
/// <item>It has received the whole log.</item>
/// <item>
/// It has received a snapshot, and both workers (sender and receiver) have the capability
/// <see cref="WorkerCapability.FullSnapshots"/>.
/// </item>
/// <item>An operator has confirmed that it is complete.</item>
/// </list>
/// <see cref="CopyHealth"/> represents the result.
/// </remarks>
public static class CopyProof
{
    /// <summary>
    /// The log index at which workers start to compact a group's log. Until then, a new member receives the whole log.
    /// </summary>
    public const ulong CompactionStartIndex = 100;

    /// <summary>The maximum number of entries that a member can miss and still catch up from the log.</summary>
    internal const ulong MaxMissedEntries = 50;

    /// <summary>Whether replicas have to be proven complete at all.</summary>
    internal static bool IsRequired(IPlacementState state) =>
        state.FeatureLevel >= FeatureLevels.CompleteCopies && !state.Settings.TrustsReplicas;

    /// <summary>
    /// The replica that search-only workers copy from. This is the leader, unless the leader is not proven complete and
    /// another replica is. The result must depend only on the shard and the feature level, because assignment lists are
    /// cached.
    /// </summary>
    internal static ulong FindCopySource(IPlacementState state, Shard shard)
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

    /// <summary>
    /// Marks a replica as complete if it has caught up and there is proof that it holds all vectors. Returns the
    /// updated shard.
    /// </summary>
    internal static Shard MarkCompleteIfProven(IPlacementState state, Shard shard, ulong workerId) =>
        IsRequired(state) && !state.GetReplica(shard, workerId).IsRecordedAsComplete && HasProofOfCompleteness(state, shard, workerId)
            ? shard.WithCopyCompleteness(workerId, isComplete: true) with { CopyFailedUnixMs = null }
            : shard;

    /// <summary>Whether the leader of a group sends all vectors to new members.</summary>
    internal static bool CanSendAllVectors(IPlacementState state, Shard shard, ulong leaderId) =>
        state.GetReplica(shard, leaderId) is { Worker.HasFullSnapshots: true, WasComplete: true, IsMarked: false };

    /// <summary>The highest applied index that a replica of a shard has reported; 0 when none has.</summary>
    internal static ulong GetHighestAppliedIndex(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        ulong highest = 0;
        foreach (var replica in state.GetReplicas(shard))
        {
            highest = replica.WorkerId == exceptId ? highest : Math.Max(highest, replica.HighestAppliedIndex);
        }

        return highest;
    }

    /// <summary>
    /// Whether a replica at the given applied index is so far behind that it may get a snapshot instead of log entries.
    /// </summary>
    internal static bool MayNeedSnapshot(IPlacementState state, Shard shard, ulong workerId, ulong appliedIndex) =>
        GetHighestAppliedIndex(state, shard, exceptId: workerId) is >= CompactionStartIndex and var highest && highest > appliedIndex + MaxMissedEntries;

    /// <summary>
    /// Whether nothing was ever written to a shard: no replica reports progress, and an initial member has been running
    /// since before the shard existed. Basic workers never report progress, so they prove nothing. Always false after a
    /// restore or import.
    /// </summary>
    internal static bool WasNeverWrittenTo(IPlacementState state, Shard shard)
    {
        if (shard.Epoch >= EpochBump.Increment
            || GetHighestAppliedIndex(state, shard) != 0
            || state.FindCollection(shard.Collection) is not { } collection)
        {
            return false;
        }

        foreach (var id in shard.Replicas)
        {
            if (shard.BootstrapMembers.Contains(id)
                && state.IsLive(shard, id)
                && state.FindWorker(id) is { } worker
                && ReplicaIndexes.AreTracked(worker)
                && (worker.Protocol == WorkerProtocol.Extended || BasicWorkers.FindBasicHost(state, shard) == 0)
                && worker.RegisteredUnixMs <= collection.CreatedUnixMs)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a complete replica reports its number of vectors, which allows a comparison with a new replica.
    /// </summary>
    internal static bool HasReferenceVectorCount(IPlacementState state, Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (state.IsComplete(shard, id) && state.FindWorker(id)!.CountVectors(shard.Id) is not null)
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasProofOfCompleteness(IPlacementState state, Shard shard, ulong workerId)
    {
        if (state.FindWorker(workerId) is not { } worker)
        {
            return false;
        }

        var appliedIndex = state.GetReplica(shard, worker).AppliedIndex;
        return WasNeverWrittenTo(state, shard)
            || (worker.HasFullSnapshots && shard.Move is { SentVectors: true, TargetId: var target } && target == workerId)
            || ((appliedIndex == 0 || !MayNeedSnapshot(state, shard, workerId, appliedIndex))
                && (appliedIndex is > 0 and < CompactionStartIndex || HasHighestVectorCount(state, shard, worker)));
    }

    // The vector count of an offline or hung replica is stale, so it proves nothing: a replica that started empty could
    // reach that count through new writes alone.
    private static bool IsLiveAndResponsive(IPlacementState state, Shard shard, ulong workerId) =>
        state.GetReplica(shard, workerId) is { IsLive: true, IsHung: false };

    // Compares the worker's vector count with the counts of the complete replicas. If no replica is complete, every
    // replica must report a count, and the worker's count must be the highest.
    private static bool HasHighestVectorCount(IPlacementState state, Shard shard, Worker worker)
    {
        if (worker.CountVectors(shard.Id) is not { } vectorCount)
        {
            return false;
        }

        var hasNoCompleteReplica = !state.GetReplicas(shard).Any(replica => replica.IsRecordedAsComplete);
        var (comparedReplicas, replicasWithCount) = (0, 0);
        foreach (var id in shard.Replicas)
        {
            if (id != worker.Id && (hasNoCompleteReplica || state.IsComplete(shard, id)))
            {
                var count = state.FindWorker(id)?.CountVectors(shard.Id);
                if (count > vectorCount)
                {
                    return false;
                }

                comparedReplicas++;
                replicasWithCount += count is not null && IsLiveAndResponsive(state, shard, id) ? 1 : 0;
            }
        }

        return replicasWithCount > 0 && (replicasWithCount == comparedReplicas || !hasNoCompleteReplica);
    }
}
