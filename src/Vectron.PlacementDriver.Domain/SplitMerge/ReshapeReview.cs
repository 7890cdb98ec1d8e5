using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;

namespace Vectron.PlacementDriver.Domain.SplitMerge;

/// <summary>Judges splits and merges that take too long or no longer make sense. Has no side effects.</summary>
/// <remarks>
/// Nothing depends on the successors before the end: the origins have all data, and serve again once they are unsealed. So giving up
/// costs only the copies and happens early, because the repair of a dead replica has to wait for the split or merge. But it happens only
/// while the origins have leaders: a state from a backup may not know that the end was reached, the origins were deleted, and all their
/// vectors are with the successors.
/// </remarks>
public static class ReshapeReview
{
    /// <summary>The splits and merges that should be given up now, ascending.</summary>
    public static ImmutableArray<ulong> FindDue(PlacementSnapshot snapshot, long nowUnixMs) =>
        [.. snapshot.Reshapes.Values.Where(reshape => FindEnd(snapshot, reshape, nowUnixMs) is not null).Select(reshape => reshape.Id)];

    /// <summary>Why a split or merge should be given up; null while it should go on.</summary>
    public static CodedMessage? FindEnd(IPlacementState state, ShardReshape reshape, long nowUnixMs)
    {
        if (!reshape.Origins.All(id => IsLed(state, id)))
        {
            return null;
        }

        foreach (var id in reshape.Origins.Concat(reshape.Successors))
        {
            foreach (var replica in state.FindShard(id)?.Replicas ?? [])
            {
                if (ReplicaHealth.IsDead(state, id, replica))
                {
                    return MessageCode.ReplicaOfShardDied.With(id, replica);
                }

                if (state.FindShard(id)!.IsMarkedOn(replica))
                {
                    return MessageCode.ReplicaMightLackVectors.With(replica, id);
                }
            }
        }

        return nowUnixMs >= reshape.DeadlineUnixMs
            ? MessageCode.ReshapeTookTooLong.With(
                ReshapeName.Of(reshape.Phase), (nowUnixMs - reshape.PhaseSinceUnixMs) / 1_000, ReshapeObstacle.Find(state, reshape))
            : null;
    }

    private static bool IsLed(IPlacementState state, ulong shardId) =>
        state.FindShard(shardId) is { LeaderId: not 0 } shard
        && state.FindWorker(shard.LeaderId) is { IsServing: true }
        && shard.LeaderViewOf(shard.LeaderId) == shard.LeaderId;
}
