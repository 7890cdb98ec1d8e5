using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Decides when a copy is <em>proven</em> to hold all vectors, which clears the reason to distrust it
/// (<see cref="CopyReason"/>). Proof is needed because many workers write Raft snapshots without vectors, and a member
/// that gets such a snapshot still reports the right index. Only an operator can clear a scrub's mark.
/// </summary>
/// <remarks>
/// A proof comes from the snapshots that a move sent, from equal vector counts, from the fact that the shard was never
/// written to, or from a scrub (<see cref="ScrubProof"/>).
/// </remarks>
internal static class CopyProof
{
    /// <summary>Whether replicas have to be proven at all.</summary>
    public static bool IsRequired(IPlacementState state) =>
        state.FeatureLevel >= FeatureLevels.CompleteCopies && !state.Settings.TrustsReplicas;

    /// <summary>
    /// Proves a replica that has caught up, if its move sent it all vectors, or if it joined late and vector counts
    /// show that it lacks none. Returns the updated shard.
    /// </summary>
    public static Shard ProveIfPossible(in Replica replica)
    {
        if (replica.State.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return Level4Proof.ProveIfPossible(replica);
        }

        if (!IsProvable(replica))
        {
            return replica.Shard;
        }

        if (IsProvenByMove(replica) || IsProvenByCount(replica))
        {
            // CopyFailedUnixMs tells plans that this shard's new replicas fail to get a proof. That is no longer true.
            return replica.Shard.WithProof(replica.State, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        return replica.Shard;
    }

    // Whether the copy has a reason that a proof would clear: any reason but a scrub's mark.
    private static bool IsProvable(in Replica replica) =>
        IsRequired(replica.State) && replica.Reason != CopyReason.None && !replica.IsMarked;

    // The senders had no reason against them when they sent, but may have turned out to be incomplete since. So full
    // snapshots prove a move's target only while some copy still has no reason, even if that copy's disk is now lost.
    private static bool IsProvenByMove(in Replica replica) =>
        replica.WasSentFullSnapshots
        && replica.State.GetReplicas(replica.Shard).Any(other => other.Reason == CopyReason.None);

    // Equal vector counts prove only a copy that joined late. A copy that was away may have the right number of
    // vectors, but with old values.
    private static bool IsProvenByCount(Replica replica)
    {
        if (replica is not { Reason: CopyReason.Late, VectorCount: not null, Shard.Replicas.Length: > 1 })
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        if (replicas.Any(other => other.IsProven && HaveEqualCounts(replica, other)))
        {
            return true;
        }

        // The copy is also proven if all copies are late and report equal counts, because then no better copy exists.
        foreach (var other in replicas)
        {
            var isEqualLateCopy = other.Reason == CopyReason.Late && HaveEqualCounts(replica, other);
            if (!isEqualLateCopy)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Whether two replicas report the same number of vectors at the same log index, as far as their indexes are known.
    /// The other replica's count must be current, because new writes could bring an empty copy up to an old count.
    /// </summary>
    public static bool HaveEqualCounts(in Replica replica, in Replica other)
    {
        var isCountCurrent = other is { IsLive: true, IsHung: false };
        if (!isCountCurrent || other.VectorCount != replica.VectorCount)
        {
            return false;
        }

        var isEitherIndexUnknown = other.AppliedIndex == 0 || replica.AppliedIndex == 0;
        return isEitherIndexUnknown || other.AppliedIndex == replica.AppliedIndex;
    }

    /// <summary>Whether a proven replica reports a vector count with which a new replica can be compared.</summary>
    public static bool HasReferenceVectorCount(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { VectorCount: not null, IsProven: true });

    /// <summary>
    /// Tries to prove a running replica that has just reported. If the report shows that the shard was never written
    /// to, no member can have missed a vector, so every unmarked member that is in contact with the group is proven.
    /// Returns the updated shard.
    /// </summary>
    public static Shard ApplyReport(in Replica reporter)
    {
        var state = reporter.State;
        var shard = ProveIfPossible(reporter);
        var reportShowsNoWrite = WouldKnowOfAnyWrite(reporter) && GetHighestAppliedIndex(state, shard) == 0;
        if (!reportShowsNoWrite)
        {
            return shard;
        }

        foreach (var replica in state.GetReplicas(shard))
        {
            // A replica that names a leader is in contact with its group.
            var isInContact = replica is { IsLive: true, LeaderView: not 0 };

            // In the Adding phase, the leader has not yet reported the move's target as a member.
            var isBeingAdded = replica.IsCatchingUp && shard.Move!.Phase == MovePhase.Adding;
            if (isInContact && !isBeingAdded && IsProvable(replica))
            {
                shard = shard.WithProof(state, replica.WorkerId);
            }
        }

        return shard;
    }

    /// <summary>
    /// Whether nothing was ever written to a shard: no replica reports a write, and at least one replica would know of
    /// any write.
    /// </summary>
    public static bool WasNeverWrittenTo(IPlacementState state, Shard shard)
    {
        var replicas = state.GetReplicas(shard);
        var hasReportedWrite = replicas.Any(replica => replica.HighestAppliedIndex != 0);
        return !hasReportedWrite && replicas.Any(replica => WouldKnowOfAnyWrite(replica));
    }

    /// <summary>Whether a replica would know of any write to its shard.</summary>
    public static bool WouldKnowOfAnyWrite(in Replica replica)
    {
        if (replica is not { IsInitialMember: true, IsLive: true, Worker: { } worker })
        {
            return false;
        }

        // A worker reports only the writes since its start.
        var hasBeenPresentForAllWrites = replica.Shard.Replicas.Contains(worker.Id)
            && ReplicaIndexes.AreTracked(worker)
            && replica.WasCreatedAfterWorkerStart;
        if (!hasBeenPresentForAllWrites)
        {
            return false;
        }

        // An extended worker always reports its writes.
        if (worker.Protocol == WorkerProtocol.Extended)
        {
            return true;
        }

        // A basic worker never reports writes. A worker whose protocol is not known yet is assumed to report them,
        // unless one of the shard's hosts is basic.
        var hasBasicHost = BasicWorkers.FindBasicHost(replica.State, replica.Shard) != 0;
        return !hasBasicHost;
    }

    /// <summary>The highest applied index that a replica of a shard has reported; 0 when none has.</summary>
    public static ulong GetHighestAppliedIndex(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        ulong highest = 0;
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica.WorkerId != exceptId)
            {
                highest = Math.Max(highest, replica.HighestAppliedIndex);
            }
        }

        return highest;
    }

    /// <summary>Whether a scrub that finds nothing wrong with a copy clears its reason.</summary>
    public static bool CanScrubProve(in Replica replica) => replica.Reason switch
    {
        CopyReason.Doubt => true,
        CopyReason.Late or CopyReason.Gap =>
            replica.Shard.Replicas.Length > 1 && HaveAllFullSnapshots(replica.State, replica.Shard),
        _ => false,
    };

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
        state.GetReplica(shard, leaderId) is { Worker.HasFullSnapshots: true, Reason: CopyReason.None, IsDiskLost: false };

    /// <summary>
    /// Whether any snapshot that a replica may have received had all vectors. All workers of the shard must announce
    /// full snapshots, and every possible sender must be unmarked and have all vectors.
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
            if (!mayBeSender)
            {
                continue;
            }

            if (replica.IsMarked || !hasAllVectors(replica))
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
