using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>The rules about a move's new replica that differ below feature level 5. Never change them.</summary>
/// <remarks>
/// At these levels, a shard lists its proven copies (<c>HasProof</c>) and its complete copies
/// (<c>IsRecordedAsComplete</c>). <c>WasComplete</c> means that a copy is listed as complete and still has its disk.
/// </remarks>
internal static class Level4CopyRule
{
    /// <summary>
    /// Whether a rollback may remove the replica that its move added. The replica must stay if it is proven to hold all
    /// vectors, or if it is the only replica that is recorded as complete.
    /// </summary>
    public static bool MayRollBack(in Replica replica)
    {
        if (replica.HasProof)
        {
            return false;
        }

        if (!replica.WasComplete)
        {
            return true;
        }

        return replica.State.GetReplicas(replica.Shard).Any(other => other.WasComplete, exceptId: replica.WorkerId);
    }

    /// <summary>
    /// Whether a move's new replica is not recorded as proven. A scrub's mark does not change that record.
    /// </summary>
    public static bool IsUnproven(in Replica target) => !target.HasProof;

    /// <summary>Whether a move should keep waiting for its new replica.</summary>
    public static bool MayYetBeProven(in Replica target, int maxAttempts)
    {
        if (!target.WasComplete)
        {
            return false;
        }

        if (target.HasProof)
        {
            return true;
        }

        // A later vector count may still prove the replica, so the move waits until it runs out of attempts.
        return target.VectorCount is not null && target.Shard.Move!.Attempts < maxAttempts;
    }

    /// <summary>
    /// Whether the heartbeats of a shard's members must be written to the driver's log at once, because they may show
    /// whether this replica holds all vectors.
    /// </summary>
    public static bool NeedsFreshReports(in Replica replica) =>
        MayGainTrustFromReports(replica) || Level4Evidence.MayBeCutOff(replica);

    private static bool MayGainTrustFromReports(in Replica replica)
    {
        if (replica.HasProof)
        {
            return false;
        }

        if (!replica.IsRecordedAsComplete)
        {
            return true;
        }

        // The copy is complete, and a matching vector count may still prove it.
        return replica.VectorCount is not null;
    }
}
