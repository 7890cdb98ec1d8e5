using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Tells a move whether its new replica will get all vectors, may still be proven, or has failed.
internal partial class CopyRules
{
    /// <summary>
    /// How often a move's phase may time out while it waits for its new replica to be proven. The proof may never come:
    /// vector counts can be compared only in a pause between writes, which a busy shard may never have.
    /// </summary>
    protected const int MaxProofTimeouts = 2;

    /// <summary>
    /// Whether a target that is added now is certain to receive all vectors (<see cref="ShardMove.SentVectors"/>). It
    /// must support full snapshots already. A later upgrade is not enough: an empty snapshot could arrive first.
    /// </summary>
    /// <returns>The value to store. Only the rules of old clusters return null.</returns>
    public virtual bool? WillGetAllVectors(IPlacementState state, Shard shard, ulong targetId) =>
        CopyProof.CanSendAllVectors(state, shard, shard.LeaderId)
        && state.FindWorker(targetId) is { HasFullSnapshots: true };

    /// <summary>
    /// Whether a move's new replica is already proven, or may still be proven. An overdue move then keeps waiting,
    /// because a rollback would remove the replica from its group for good.
    /// </summary>
    public virtual bool IsOrMayBecomeProven(in Replica target)
    {
        if (target.IsDiskLost)
        {
            return false;
        }

        // A repair needs a scrub's proof even with trust_replicas.
        var isAwaitedByRepair = RepairMoves.IsUnderWay(target.Shard) && CopyProof.CanScrubProve(target);
        if (target.Reason == CopyReason.None || AwaitsScrub(target) || isAwaitedByRepair)
        {
            return true;
        }

        var isProvable = target.Reason switch
        {
            // A clean scrub can clear a doubt.
            CopyReason.Doubt => true,

            CopyReason.Late => Level12CountProof.FindCount(target) is not null,
            _ => false,
        };

        // Attempts counts how often the current phase has timed out.
        return isProvable && target.Shard.Move!.Attempts < MaxProofTimeouts;
    }

    /// <summary>
    /// Whether a move's new replica has caught up among workers with full snapshots, but is not proven. A clean scrub
    /// would prove it, so the move waits for one without a limit.
    /// </summary>
    public static bool AwaitsScrub(in Replica target) =>
        target is { IsCatchingUp: false, IsDiskLost: false, IsProven: false }
        && target.Shard.Replicas.Contains(target.WorkerId)
        && CopyProof.CanScrubProve(target)
        && CopyProof.HaveAllFullSnapshots(target.State, target.Shard)
        && IgnoredSnapshots.IsIndexRequired(target.State, target.Shard);

    /// <summary>
    /// Whether the move's new replica caught up but could not be proven. Called when the move is rolled back.
    /// </summary>
    public bool HasCopyFailed(IPlacementState state, Shard shard, ShardMove move) =>
        IsProofRequired(state)
        && move.Phase == MovePhase.RemovalDue
        && LacksProof(state.GetReplica(shard, move.TargetId));

    /// <summary>Whether the state records no proof for a move's new replica.</summary>
    protected virtual bool LacksProof(in Replica target) => target.Reason != CopyReason.None;
}
