using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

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
        if (!IsAbortSafe(state, reshape))
        {
            return null;
        }

        if (FindLostCondition(state, reshape) is { } lost)
        {
            return lost;
        }

        foreach (var id in reshape.Origins.Concat(reshape.Successors))
        {
            if (FindReplicaProblem(state, id) is { } problem)
            {
                return problem;
            }
        }

        if (reshape.Phase == ReshapePhase.Sealing
            && state.FeatureLevel >= Level14.ShortSeals
            && SealedCounts.FindDifference(state, reshape) is { } difference)
        {
            return difference;
        }

        if (nowUnixMs < reshape.DeadlineUnixMs)
        {
            return null;
        }

        var secondsInPhase = (nowUnixMs - reshape.PhaseSinceUnixMs) / 1_000;
        var obstacle = ReshapeObstacle.Find(state, reshape);
        return MessageCode.ReshapeTookTooLong.With(ReshapeName.Of(reshape.Phase), secondsInPhase, obstacle);
    }

    /// <summary>Whether every origin has a leader, and so still exists.</summary>
    internal static bool IsAbortSafe(IPlacementState state, ShardReshape reshape) =>
        reshape.Origins.All(id => HasLeader(state, id));

    /// <summary>Explains which condition for its start a split or merge no longer meets; null for none.</summary>
    internal static CodedMessage? FindLostCondition(IPlacementState state, ShardReshape reshape)
    {
        if (state.FeatureLevel < Level13.GuardedSplits)
        {
            return null;
        }

        var differingId = reshape.Origins
            .FirstOrDefault(id => !CopyDamage.GetDifferences(state.FindShard(id)!).IsEmpty);
        if (differingId == 0 && state.FeatureLevel >= Level14.ShortSeals)
        {
            differingId = reshape.Origins.Concat(reshape.Successors)
                .FirstOrDefault(id => state.FindShard(id)?.CountDifference is not null);
        }

        if (differingId != 0)
        {
            return MessageCode.SplitOfDamagedShard.With(differingId);
        }

        return ZeroCounts.HaveBecomeDoubtful(state, reshape)
            ? MessageCode.CountsOfZeroDoubted.With(reshape.Id)
            : SplitGuards.FindUndeclaredFanOut(state, state.FindCollection(reshape.Collection)!)
                ?? SplitRoom.FindShortageWhileCopying(state, reshape);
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

            // The seal would wait for it in vain, and nobody can move it meanwhile.
            if (replica is { IsLive: true, IsAbsent: true })
            {
                return MessageCode.SealAwaitsWorker.With(workerId);
            }

            if (replica.IsMarked)
            {
                return MessageCode.ReplicaMightLackVectors.With(workerId, shardId);
            }
        }

        return null;
    }
}
