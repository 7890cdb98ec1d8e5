using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Whether the Raft snapshots in a shard's group carry all vectors. That takes two things: workers that put the vectors
// into their snapshots (full snapshots), and a sender whose own copy has all vectors.
internal static partial class CopyProof
{
    /// <summary>Whether the workers of all replicas that have their disks announce full snapshots.</summary>
    public static bool HaveAllFullSnapshots(IPlacementState state, Shard shard)
    {
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica is { IsDiskLost: false, Worker.HasFullSnapshots: false })
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether a replica would send all vectors to a new member if it led the group.</summary>
    public static bool CanSendAllVectors(IPlacementState state, Shard shard, ulong leaderId) =>
        state.GetReplica(shard, leaderId)
            is { Worker.HasFullSnapshots: true, Reason: CopyReason.None, IsDiskLost: false, HasOutlyingCount: false };

    /// <summary>
    /// Whether every snapshot that a replica may have received, or may still receive, has all vectors. All workers of
    /// the shard must announce full snapshots, and every possible sender must have all vectors, by all accounts.
    /// </summary>
    /// <param name="receiver">The replica that may have received a snapshot.</param>
    /// <param name="hasAllVectors">The test of a possible sender's copy, such as <see cref="IsProvenSender"/>.</param>
    public static bool ReceivesFullSnapshots(in Replica receiver, Func<Replica, bool> hasAllVectors)
    {
        // The sender is normally the leader. If the receiver now leads, any other replica may have been the sender.
        var leaderId = receiver.Shard.LeaderId;
        var isSenderUnknown = receiver.WorkerId == leaderId;
        foreach (var replica in receiver.State.GetReplicas(receiver.Shard))
        {
            if (replica.Worker is not { HasFullSnapshots: true })
            {
                return false;
            }

            var isOtherReplica = replica.WorkerId != receiver.WorkerId;
            var isLeader = replica.WorkerId == leaderId;
            var mayBeSender = isOtherReplica && (isLeader || isSenderUnknown);
            if (mayBeSender && (replica.IsOutvoted || !hasAllVectors(replica)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Whether the snapshots that a replica has sent came from a proven copy. A move's target counts even before its
    /// move records the proof. A lost disk does not matter, because the replica sent its snapshots before the loss.
    /// </summary>
    public static bool IsProvenSender(Replica replica) =>
        replica.Reason == CopyReason.None || IsProvenByMove(replica);
}
