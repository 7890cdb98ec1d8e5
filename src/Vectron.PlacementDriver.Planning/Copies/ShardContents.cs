using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>What the driver knows about the vectors in a shard's replicas without a scrub.</summary>
public static class ShardContents
{
    /// <summary>Whether the shard is known never to have held a vector.</summary>
    public static bool WasNeverWritten(IPlacementState state, Shard shard) => CopyProof.WasNeverWrittenTo(state, shard);

    /// <summary>Whether a replica is a newcomer or late, and so may lack the writes from before it joined.</summary>
    /// <remarks>Even an initial member can be late, because an import counts every replica as initial.</remarks>
    public static bool HasJoinedUnproven(in Replica replica) => replica.IsNewcomer || replica.Reason == CopyReason.Late;

    /// <summary>Like <see cref="HasJoinedUnproven"/>, but also true if the state can no longer tell.</summary>
    internal static bool MayHaveJoinedLate(in Replica replica)
    {
        if (HasJoinedUnproven(replica))
        {
            return true;
        }

        // An imported copy that joined late is known only by its reason, Late. A stronger reason replaces that one.
        var mayHideLateReason = replica.Reason > CopyReason.Late;
        return mayHideLateReason && replica.Shard.WasRestoredOrImported;
    }

    /// <summary>
    /// Whether all replicas are known to hold every vector, apart from replicas whose disk is lost. If the shard was
    /// ever written, that requires workers whose Raft snapshots carry the vectors. On other workers, even a proven
    /// replica can miss writes without any heartbeat showing it.
    /// </summary>
    public static bool AreKnownComplete(IPlacementState state, Shard shard)
    {
        if (WasNeverWritten(state, shard))
        {
            return true;
        }

        // NeedsScrub means that no scrub has run since a restore, an import or the end of a freeze.
        if (shard.NeedsScrub)
        {
            return false;
        }

        return shard.Replicas.All(id => IsLostOrKnownToHoldEveryVector(state.GetReplica(shard, id)));
    }

    /// <summary>
    /// The workers whose copy is marked or unverified. This differs from <see cref="CopyHealth.Incomplete"/>. Lost
    /// disks and replicas that are still joining do not count.
    /// </summary>
    public static IEnumerable<ulong> FindIncompleteWorkerIds(PlacementSnapshot snapshot, Shard shard)
    {
        if (shard.Retiring)
        {
            return [];
        }

        var memberIds = shard.Replicas.Where(id =>
            snapshot.GetReplica(shard, id) is { IsDiskLost: false, IsCatchingUp: false, HasEvidence: true });

        // Search-only workers are not among the replicas, but a scrub can mark their copies too.
        var searchOnlyIds = shard.GetMarkedWorkerIds().Where(snapshot.SearchOnlyWorkerIds.Contains);
        return memberIds.Concat(searchOnlyIds);
    }

    private static bool IsLostOrKnownToHoldEveryVector(in Replica replica) =>
        replica.IsDiskLost
        || replica is { Worker: { HasFullSnapshots: true, HasJustRestarted: false }, Reason: CopyReason.None };
}
