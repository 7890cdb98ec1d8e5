using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Decides whether a scrub of all replicas proves that a copy holds all vectors.</summary>
internal static class ScrubProof
{
    /// <summary>Whether the shard's recorded scrub, which began at the given revision, proves the copy.</summary>
    public static bool Proves(in Replica replica, long scrubRevision)
    {
        var isCandidate = CopyProof.CanScrubProve(replica) && replica is { IsCatchingUp: false, IsDiskLost: false };
        if (!isCandidate)
        {
            return false;
        }

        // The scrub cannot clear a reason that was recorded after it began.
        var reasonRevision = replica.Shard.FindRecord(replica.WorkerId)!.Value.Revision;
        if (reasonRevision > scrubRevision)
        {
            return false;
        }

        foreach (var difference in replica.Shard.Scrub!.Differences ?? [])
        {
            if (CountsAgainst(difference, replica))
            {
                return false;
            }
        }

        return true;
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
        return lackingCopy.Reason is CopyReason.None or CopyReason.Doubt;
    }
}
