using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Decides which copies a comparison, which is a scrub of all replicas, proves to hold all vectors.</summary>
internal static class ScrubProof
{
    /// <summary>Returns the shard without the reasons that a comparison clears.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="scrub">What the shard remembers of its scrubs, including this comparison.</param>
    /// <param name="startRevision">The revision at which the comparison began.</param>
    public static Shard ProveCopies(IPlacementState state, Shard shard, ScrubRecord scrub, long startRevision)
    {
        var updated = shard;
        foreach (var replica in state.GetReplicas(shard))
        {
            if (HasReasonThatScrubCanClear(replica, startRevision) && !HasDifferenceAgainst(replica, scrub))
            {
                updated = updated.WithProof(state, replica.WorkerId);
            }
        }

        return updated;
    }

    private static bool HasReasonThatScrubCanClear(in Replica replica, long startRevision)
    {
        var isReasonWeakEnough = CopyProof.CanScrubProve(replica);
        if (!isReasonWeakEnough || replica.IsCatchingUp || replica.IsDiskLost)
        {
            return false;
        }

        // The copy has a reason, so it has a record. The scrub cannot clear a reason that was recorded after it began.
        var reasonRecord = replica.Shard.FindReasonRecord(replica.WorkerId)!.Value;
        return reasonRecord.Revision <= startRevision;
    }

    private static bool HasDifferenceAgainst(in Replica replica, ScrubRecord scrub)
    {
        foreach (var difference in scrub.Differences ?? [])
        {
            if (CountsAgainst(difference, replica))
            {
                return true;
            }
        }

        return false;
    }

    // A difference names two copies: one lacks a vector, and the other holds it.
    private static bool CountsAgainst(CopyDifference difference, in Replica replica)
    {
        var lackingId = difference.WorkerId;
        if (replica.WorkerId == lackingId)
        {
            return true;
        }

        if (replica.WorkerId != difference.HolderId)
        {
            return false;
        }

        // If the copy that lacks the vector is trusted, the holder may be the wrong one: it may have missed a delete.
        var lackingCopy = replica.State.GetReplica(replica.Shard, lackingId);
        var isLackingCopyTrusted = lackingCopy.Reason is CopyReason.None or CopyReason.Doubt;
        return isLackingCopyTrusted;
    }
}
