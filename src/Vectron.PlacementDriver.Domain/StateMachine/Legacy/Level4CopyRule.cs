using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>The rules about a move's new replica that differ below feature level 5. Never change them.</summary>
/// <remarks>
/// At these levels, a shard records two lists: its <em>complete</em> copies are believed to hold all vectors, and its
/// <em>proven</em> copies are known to hold them. The rules read these lists directly. A scrub's mark or a
/// restart does not by itself remove a copy from them.
/// </remarks>
internal static class Level4CopyRule
{
    /// <summary>
    /// Whether a rollback may remove the replica that its move added. It may remove an unproven replica, unless that is
    /// the shard's only complete copy.
    /// </summary>
    public static bool MayRollBack(in Replica replica)
    {
        if (replica.IsRecordedAsProven)
        {
            return false;
        }

        if (!replica.HasDiskAndIsRecordedAsComplete)
        {
            return true;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        var hasOtherCompleteCopy =
            replicas.Any(other => other.HasDiskAndIsRecordedAsComplete, exceptId: replica.WorkerId);
        return hasOtherCompleteCopy;
    }

    /// <summary>Whether a move's new replica is missing from the list of proven copies.</summary>
    public static bool IsUnproven(in Replica target) => !target.IsRecordedAsProven;

    /// <summary>Whether a move's new replica is already proven, or may still be proven if the move waits.</summary>
    public static bool IsOrMayBecomeProven(in Replica target, int maxAttempts)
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
        var reportsVectorCount = target.VectorCount is not null;
        return reportsVectorCount && target.Shard.Move!.Attempts < maxAttempts;
    }

    /// <summary>
    /// Whether the heartbeats of a shard's members must be written to the driver's log at once, because they may show
    /// whether this replica holds all vectors.
    /// </summary>
    public static bool NeedsFreshReports(in Replica replica) =>
        MayGainTrustFromReports(replica) || Level4Distrust.MayBeCutOff(replica);

    private static bool MayGainTrustFromReports(in Replica replica)
    {
        if (replica.IsRecordedAsProven)
        {
            return false;
        }

        if (!replica.IsRecordedAsComplete)
        {
            // No move waits for such a copy, but later reports may still show that it is complete.
            return true;
        }

        // The copy is complete, and a matching vector count may still prove it.
        return replica.VectorCount is not null;
    }
}
