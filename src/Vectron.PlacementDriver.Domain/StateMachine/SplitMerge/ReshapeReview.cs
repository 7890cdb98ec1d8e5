using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.SplitMerge;

/// <summary>
/// Decides whether to abort a split or merge that is overdue or can no longer succeed. Has no side effects.
/// </summary>
/// <remarks>
/// Until a split or merge completes, the origins hold all the data, so an abort loses nothing but the copying work. An
/// early abort is preferred, because a dead replica cannot be repaired during a split or merge. However, an abort is
/// safe only if every origin has a leader, which shows that the origins still exist. They may be gone if the driver was
/// restored from a backup: the workers may already have completed the split or merge and deleted the origins. In that
/// case, only the successors hold the vectors.
/// </remarks>
public static class ReshapeReview
{
    /// <summary>Returns the ids of the splits and merges that should be aborted now, in ascending order.</summary>
    public static ImmutableArray<ulong> FindReshapesToAbort(PlacementSnapshot snapshot, long nowUnixMs) =>
        [.. snapshot.Reshapes.Values.Where(reshape => FindAbortReason(snapshot, reshape, nowUnixMs) is not null).Select(reshape => reshape.Id)];

    /// <summary>Explains why a split or merge should be aborted; null if it should continue.</summary>
    public static CodedMessage? FindAbortReason(IPlacementState state, ShardReshape reshape, long nowUnixMs)
    {
        if (!reshape.Origins.All(id => HasLeader(state, id)))
        {
            return null;
        }

        foreach (var id in reshape.Origins.Concat(reshape.Successors))
        {
            foreach (var workerId in state.FindShard(id)?.Replicas ?? [])
            {
                if (state.IsDead(state.FindShard(id)!, workerId))
                {
                    return MessageCode.ReplicaOfShardDied.With(id, workerId);
                }

                if (state.GetReplica(state.FindShard(id)!, workerId).IsMarked)
                {
                    return MessageCode.ReplicaMightLackVectors.With(workerId, id);
                }
            }
        }

        return nowUnixMs >= reshape.DeadlineUnixMs
            ? MessageCode.ReshapeTookTooLong.With(
                ReshapeName.Of(reshape.Phase), (nowUnixMs - reshape.PhaseSinceUnixMs) / 1_000, ReshapeObstacle.Find(state, reshape))
            : null;
    }

    private static bool HasLeader(IPlacementState state, ulong shardId) =>
        state.FindShard(shardId) is { LeaderId: not 0 } shard
        && state.GetReplica(shard, shard.LeaderId) is { Worker.IsServing: true, ClaimsToLead: true };
}
