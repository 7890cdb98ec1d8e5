using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Decides how far to distrust the copy of a replica that may have to catch up from a Raft snapshot.</summary>
/// <remarks>
/// If a loss of vectors is <em>possible</em>, the first case that fits gives the reason:
/// <list type="number">
/// <item>The copy is already Late and has applied writes: Gap.</item>
/// <item>The replica is known to have been away, and a loss is <em>likely</em>: the caller's Late or Gap.</item>
/// <item>Otherwise: Doubt, which leaves the copy credible.</item>
/// </list>
/// </remarks>
internal static class LaggingCopy
{
    /// <summary>Returns the shard, with a reason against the copy if the lag may have cost it vectors.</summary>
    /// <param name="draft">The state. The caller stores the returned shard in it.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="index">The applied index by which the replica is judged.</param>
    /// <param name="proposedReason">
    /// The reason to record if a loss is likely: Late or Gap if the replica is known to have been stopped or cut off,
    /// otherwise Doubt.
    /// </param>
    public static Shard DistrustIfFarBehind(
        PlacementDraft draft, in Replica replica, ulong index, CopyReason proposedReason)
    {
        // The lag comes last, because looking up the other workers' indexes is the slower test.
        var isLossPossible = MayGetSnapshotLackingVectors(replica) && CopyEvidence.IsFarBehind(replica, index);
        if (!isLossPossible)
        {
            return replica.Shard;
        }

        var reason = ChooseReason(replica, index, proposedReason);
        var shard = replica.Shard.WithReason(draft, replica.WorkerId, reason);
        return draft.CopyRules.RequireNewScrub(draft, shard);
    }

    /// <summary>True unless the replica is certain to get a full snapshot from a proven copy.</summary>
    public static bool MayGetSnapshotLackingVectors(in Replica replica) =>
        !CopyProof.ReceivesFullSnapshots(replica, hasAllVectors: CopyProof.IsProvenSender);

    private static CopyReason ChooseReason(in Replica replica, ulong index, CopyReason proposedReason)
    {
        // A late copy that falls behind after it has applied writes gets Gap, whatever was proposed. Equal vector
        // counts would clear Late, but counts cannot reveal the old values that this copy may now hold.
        var hasAppliedWrites = index > 0;
        if (replica.Reason == CopyReason.Late && hasAppliedWrites)
        {
            return CopyReason.Gap;
        }

        var isKnownToHaveBeenAway = proposedReason > CopyReason.Doubt;
        return isKnownToHaveBeenAway && IsLossLikely(replica, index) ? proposedReason : CopyReason.Doubt;
    }

    private static bool IsLossLikely(in Replica replica, ulong index)
    {
        var highestIndex = CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard);
        var isLogCompacted = highestIndex >= CopyEvidence.CompactionStartIndex;
        if (!isLogCompacted)
        {
            return false;
        }

        // After a restore or import, an index of 0 may only mean that this driver has not been told the index.
        var isIndexUnknown = replica.Shard.WasRestoredOrImported && index == 0;
        if (isIndexUnknown)
        {
            return false;
        }

        // This trusts a sender that is only in doubt, because it probably has all vectors.
        var probablyGetsAllVectors =
            CopyProof.ReceivesFullSnapshots(replica, hasAllVectors: sender => sender.Reason <= CopyReason.Doubt);
        return !probablyGetsAllVectors;
    }
}
