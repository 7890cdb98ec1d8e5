using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>The rules about a move's new replica that differ below feature level 5. Never change them.</summary>
internal static class Level4CopyRule
{
    /// <summary>Whether the replica that a rollback removes is expendable: it is unproven, and not the only complete one.</summary>
    public static bool MayRollBack(in Replica replica)
    {
        if (replica.HasProof)
        {
            return false;
        }

        return !replica.WasComplete
            || replica.State.GetReplicas(replica.Shard).Any(other => other.WasComplete, exceptId: replica.WorkerId);
    }

    /// <summary>Whether a move's new replica has no proof. A mark does not take a proof away.</summary>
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

        return target.VectorCount is not null && target.Shard.Move!.Attempts < maxAttempts;
    }

    /// <summary>Whether the reports of a shard's members must reach the log at once, because they may prove or disprove a replica.</summary>
    public static bool NeedsFreshReports(in Replica replica)
    {
        var awaitsProof = !replica.HasProof && (!replica.IsRecordedAsComplete || replica.VectorCount is not null);
        return awaitsProof || Level4Evidence.MayBeCutOff(replica);
    }
}
