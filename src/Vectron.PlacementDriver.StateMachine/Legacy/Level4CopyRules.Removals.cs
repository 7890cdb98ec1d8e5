using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

// Removals and moves.
internal partial class Level4CopyRules
{
    /// <summary>
    /// Whether a rollback may remove the replica that its move added. It may remove an unproven replica, unless that is
    /// the shard's only complete copy.
    /// </summary>
    public override bool MayRollBack(in Replica added)
    {
        if (added.IsRecordedAsProven)
        {
            return false;
        }

        if (!added.HasDiskAndIsRecordedAsComplete)
        {
            return true;
        }

        var replicas = added.State.GetReplicas(added.Shard);
        var hasOtherCompleteCopy =
            replicas.Any(other => other.HasDiskAndIsRecordedAsComplete, exceptId: added.WorkerId);
        return hasOtherCompleteCopy;
    }

    /// <summary>Whether a move's new replica is already proven, or may still be proven if the move waits.</summary>
    public override bool IsOrMayBecomeProven(in Replica target)
    {
        // A move waits only for a replica that is at least believed to hold all vectors.
        if (!target.HasDiskAndIsRecordedAsComplete)
        {
            return false;
        }

        if (target.IsRecordedAsProven)
        {
            return true;
        }

        // A later vector count may still prove the replica, so the move waits until it runs out of attempts.
        var reportsVectorCount = Level12CountProof.FindCount(target) is not null;
        return reportsVectorCount && target.Shard.Move!.Attempts < MaxProofTimeouts;
    }

    public override bool RequiresComparison(IPlacementState state, Shard shard) => false;

    public override CodedMessage? FindMarkObstacle(IPlacementState state, Shard shard, ulong workerId) =>
        IsKeptForMark(state, shard, workerId)
            ? MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id)
            : null;

    protected override bool LacksProof(in Replica target) => !target.IsRecordedAsProven;
}
