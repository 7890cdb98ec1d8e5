using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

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
    public static ImmutableArray<ulong> FindReshapesToAbort(PlacementSnapshot snapshot, long nowUnixMs)
    {
        var failed = snapshot.Reshapes.Values
            .Where(reshape => FindAbortReason(snapshot, reshape, nowUnixMs) is not null);
        return [.. failed.Select(reshape => reshape.Id)];
    }

    /// <summary>Explains why a split or merge should be aborted; null if it should continue.</summary>
    public static CodedMessage? FindAbortReason(IPlacementState state, ShardReshape reshape, long nowUnixMs)
    {
        var isAbortSafe = reshape.Origins.All(id => HasLeader(state, id));
        if (!isAbortSafe)
        {
            return null;
        }

        foreach (var id in reshape.Origins.Concat(reshape.Successors))
        {
            if (FindReplicaProblem(state, id) is { } problem)
            {
                return problem;
            }
        }

        if (nowUnixMs < reshape.DeadlineUnixMs)
        {
            return null;
        }

        var secondsInPhase = (nowUnixMs - reshape.PhaseSinceUnixMs) / 1_000;
        var obstacle = ReshapeObstacle.Find(state, reshape);
        return MessageCode.ReshapeTookTooLong.With(ReshapeName.Of(reshape.Phase), secondsInPhase, obstacle);
    }

    private static bool HasLeader(IPlacementState state, ulong shardId) =>
        state.FindShard(shardId) is { LeaderId: not 0 } shard
        && state.GetReplica(shard, shard.LeaderId) is { Worker.IsServing: true, ClaimsToLead: true };

    private static CodedMessage? FindReplicaProblem(IPlacementState state, ulong shardId)
    {
        if (state.FindShard(shardId) is not { } shard)
        {
            return null;
        }

        foreach (var workerId in shard.Replicas)
        {
            var replica = state.GetReplica(shard, workerId);
            if (replica.IsDead)
            {
                return MessageCode.ReplicaOfShardDied.With(shardId, workerId);
            }

            if (replica.IsMarked)
            {
                return MessageCode.ReplicaMightLackVectors.With(workerId, shardId);
            }
        }

        return null;
    }
}
