using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Placement;

// Tells an overdue move whether its new replica may still be proven, or has failed.
internal static partial class CopyRule
{
    // How often a move's phase may time out while it waits for its new replica to be proven. The proof may never come:
    // vector counts can be compared only in a pause between writes, which a busy shard may never have.
    private const int MaxProofTimeouts = 2;

    /// <summary>
    /// Whether a move's new replica is already proven, or may still be proven. An overdue move then keeps waiting,
    /// because a rollback would remove the replica from its group for good.
    /// </summary>
    public static bool IsOrMayBecomeProven(in Replica target)
    {
        if (IsAtMostLevel4(target.State))
        {
            return Level4CopyRule.IsOrMayBecomeProven(target, MaxProofTimeouts);
        }

        if (target.IsDiskLost)
        {
            return false;
        }

        if (target.Reason == CopyReason.None || AwaitsScrub(target))
        {
            return true;
        }

        var isProvable = target.Reason switch
        {
            // A clean scrub can clear a doubt.
            CopyReason.Doubt => true,

            // Equal vector counts can prove a late copy.
            CopyReason.Late => target.VectorCount is not null,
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
    public static bool HasCopyFailed(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!CopyProof.IsRequired(state) || move.Phase != MovePhase.RemovalDue)
        {
            return false;
        }

        var target = state.GetReplica(shard, move.TargetId);
        return IsAtMostLevel4(state) ? Level4CopyRule.IsUnproven(target) : target.Reason != CopyReason.None;
    }
}
