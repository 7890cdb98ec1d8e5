using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Decides whether a worker can get a shard that it has had before.</summary>
/// <remarks>
/// A Raft group never takes a removed node id back. So a worker can return only under a new one, and it erases its old
/// copy before it starts that replica.
/// </remarks>
internal static class ReturnRule
{
    /// <summary>Whether a move would give the worker's new replica a node id of its own.</summary>
    /// <remarks>
    /// A worker's first replica of the shard gets one too, because a restored state does not know all former members.
    /// </remarks>
    public static bool GetsOwnNodeId(IPlacementState state, Shard shard, Worker? worker) =>
        worker is { SupportsRejoin: true, Id: <= NodeId.MaxHalf }
        && shard.Epoch <= NodeId.MaxHalf
        && state.FeatureLevel >= Level12.Rejoins;

    /// <summary>Whether the worker's plain id is used up in the shard, and the worker can get no other.</summary>
    public static bool IsBarred(IPlacementState state, Shard shard, Worker worker) =>
        (shard.IsRemovedMember(worker.Id) || shard.HasOwnNodeId(worker.Id)) && !GetsOwnNodeId(state, shard, worker);

    /// <summary>Whether each of the shard's replicas could return after a move.</summary>
    public static bool CanAllReplicasReturn(IPlacementState state, Shard shard)
    {
        foreach (var replica in state.GetReplicas(shard))
        {
            if (!GetsOwnNodeId(state, shard, replica.Worker))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether a return would erase what may be the shard's last complete copy.</summary>
    public static bool MayEraseNeededCopy(IPlacementState state, Shard shard, ulong workerId) =>
        state.FeatureLevel >= Level12.Rejoins
        && shard.IsRemovedMember(workerId)
        && !state.GetReplicas(shard).Any(static replica => replica.IsProven && replica.IsLive);

    /// <summary>Whether a new node id would make the worker erase a copy that may be a member of the group.</summary>
    public static bool MayEraseMember(IPlacementState state, Shard shard, Worker? worker) =>
        shard.IsGroupUnverified == true && GetsOwnNodeId(state, shard, worker);

    /// <summary>Explains why a move's target must no longer be told to start its replica; null if it may.</summary>
    public static CodedMessage? FindObstacleToStart(IPlacementState state, Shard shard, ShardMove move)
    {
        // A target that runs its new replica has already erased the old one.
        var isYetToStart = move.HasTarget && !move.IsReportedRunningBy(move.TargetId);
        if (state.FeatureLevel < Level12.Rejoins || !isYetToStart)
        {
            return null;
        }

        if (state.FindWorker(move.TargetId) is { } target && IsBarred(state, shard, target))
        {
            return MessageCode.DeciderFormerMember.With(target.Id, target.RaftAddress, shard.Id);
        }

        if (MayEraseMember(state, shard, state.FindWorker(move.TargetId)))
        {
            return MessageCode.GroupNotVerified.With(shard.Id);
        }

        return MayEraseNeededCopy(state, shard, move.TargetId)
            ? MessageCode.ReturnNeedsProof.With(move.TargetId, shard.Id)
            : null;
    }
}
