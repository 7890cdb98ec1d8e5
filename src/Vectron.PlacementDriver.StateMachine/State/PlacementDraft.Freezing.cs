using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Starts and ends a freeze.</summary>
internal sealed partial class PlacementDraft
{
    /// <summary>Set while the cluster is frozen.</summary>
    public ClusterFreeze? Freeze { get; private set; }

    /// <summary>
    /// Freezes the cluster, or updates the current freeze. When a freeze starts, all assignment lists become empty.
    /// </summary>
    public void SetFreeze(ClusterFreeze freeze)
    {
        if (Freeze is null)
        {
            MarkAllListsChanged();
        }

        hasChanges |= Freeze != freeze;
        Freeze = freeze;
    }

    /// <summary>Ends the freeze, so that all workers get their assignment lists again.</summary>
    public void EndFreeze()
    {
        Freeze = null;
        hasChanges = true;
        MarkAllListsChanged();
    }

    /// <summary>Stores higher id counters, and raises the assignments epoch.</summary>
    /// <remarks>
    /// A <em>lost shard</em> is one that workers run but this state lacks. Its id may be among those that the shard
    /// counter jumps over. Workers keep a lost shard while its id is in <see cref="SkippedShardIds"/>. Otherwise the
    /// shard counts as deleted.
    /// </remarks>
    public void RaiseCountersAfterFreeze(ulong newNextWorkerId, ulong newNextShardId, bool discardsLostShards)
    {
        SkipIds(newNextWorkerId, newNextShardId);
        if (discardsLostShards)
        {
            SkippedShardIds = LostShards.Of(this).ListForeignIds(FeatureLevel);
        }

        AssignmentsEpoch = FreezeMargins.GetRaisedAssignmentsEpoch(this, AssignmentsEpoch);
    }
}
