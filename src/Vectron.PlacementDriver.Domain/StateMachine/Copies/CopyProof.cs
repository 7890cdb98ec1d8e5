using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// The facts that clear a copy's <see cref="CopyReason"/> without an operator. None of them clears a scrub's mark. Proof
/// is needed because many workers write snapshots without vectors: a member that gets one still reports the right index.
/// </summary>
internal static class CopyProof
{
    /// <summary>Whether replicas have to be proven at all.</summary>
    public static bool IsRequired(IPlacementState state) =>
        state.FeatureLevel >= FeatureLevels.CompleteCopies && !state.Settings.TrustsReplicas;

    /// <summary>Proves a replica that has caught up, if it was sent all vectors or counts as many. Returns the updated shard.</summary>
    public static Shard Evaluate(in Replica replica)
    {
        if (replica.State.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return Level4Proof.Evaluate(replica);
        }

        if (!IsProvable(replica))
        {
            return replica.Shard;
        }

        return WasSentAllVectors(replica) || HasEqualVectorCount(replica)
            ? replica.Shard.WithProof(replica.State, replica.WorkerId) with { CopyFailedUnixMs = null }
            : replica.Shard;
    }

    /// <summary>Applies the report of a running replica. If it shows that the shard is unwritten, no member has missed anything.</summary>
    public static Shard ApplyReport(in Replica reporter)
    {
        var (state, shard) = (reporter.State, Evaluate(reporter));
        if (CanWitnessWrites(reporter) && GetHighestAppliedIndex(state, shard) == 0)
        {
            foreach (var replica in state.GetReplicas(shard))
            {
                // A replica that names a leader is in contact with its group.
                var isInContact = replica is { IsLive: true, LeaderView: not 0 };
                var isBeingAdded = replica.IsCatchingUp && shard.Move!.Phase == MovePhase.Adding;
                if (isInContact && !isBeingAdded && IsProvable(replica))
                {
                    shard = shard.WithProof(state, replica.WorkerId);
                }
            }
        }

        return shard;
    }

    /// <summary>Whether a scrub that finds nothing wrong with a copy clears its reason.</summary>
    public static bool CanScrubProve(in Replica replica) => replica.Reason switch
    {
        CopyReason.Doubt => true,
        CopyReason.Late or CopyReason.Gap =>
            replica.Shard.Replicas.Length > 1 && HaveAllFullSnapshots(replica.State, replica.Shard),
        _ => false,
    };

    /// <summary>Applies a scrub that began at a revision and compared all replicas. Returns the updated shard.</summary>
    public static Shard ApplyScrub(IPlacementState state, Shard shard, long revision)
    {
        // A vector that only a copy with evidence lacks does not speak against its holder.
        bool SpeaksAgainstHolder(CopyDifference found) =>
            state.GetReplica(shard, found.WorkerId).Reason <= CopyReason.Doubt;

        bool Differs(ulong id) => (shard.Scrub!.Differences ?? []).Any(
            found => found.WorkerId == id || (found.HolderId == id && SpeaksAgainstHolder(found)));
        return state.GetReplicas(shard)
            .Where(replica => CanScrubProve(replica) && !replica.IsCatchingUp && !replica.IsDiskLost)
            .Where(replica => shard.FindRecord(replica.WorkerId)!.Value.Revision <= revision && !Differs(replica.WorkerId))
            .Aggregate(shard, (proven, replica) => proven.WithProof(state, replica.WorkerId));
    }

    /// <summary>Whether all replicas that have their disks announce full snapshots.</summary>
    public static bool HaveAllFullSnapshots(IPlacementState state, Shard shard) =>
        !state.GetReplicas(shard).Any(replica => replica.Worker is { IsRetired: false, HasFullSnapshots: false });

    /// <summary>Whether a replica is known to hold all vectors, even if its move has not recorded that yet.</summary>
    public static bool IsProvenSender(Replica replica) => replica.Reason == CopyReason.None || WasSentAllVectors(replica);

    /// <summary>Whether the leader of a group sends all vectors to new members.</summary>
    public static bool CanSendAllVectors(IPlacementState state, Shard shard, ulong leaderId) =>
        state.GetReplica(shard, leaderId) is { Worker.HasFullSnapshots: true, Reason: CopyReason.None, IsDiskLost: false };

    /// <summary>
    /// Whether any snapshot that a replica may have received had all vectors. The sender is normally the leader. If the
    /// replica is now the leader itself, any other replica may have been the sender.
    /// </summary>
    public static bool ReceivesFullSnapshots(in Replica receiver, Func<Replica, bool> hasAllVectors)
    {
        var leaderId = receiver.Shard.LeaderId;
        foreach (var replica in receiver.State.GetReplicas(receiver.Shard))
        {
            if (replica.Worker is not { HasFullSnapshots: true })
            {
                return false;
            }

            var isEitherLeader = replica.WorkerId == leaderId || receiver.WorkerId == leaderId;
            var mayBeSender = replica.WorkerId != receiver.WorkerId && isEitherLeader;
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

    /// <summary>The highest applied index that a replica of a shard has reported; 0 when none has.</summary>
    public static ulong GetHighestAppliedIndex(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        ulong highest = 0;
        foreach (var replica in state.GetReplicas(shard))
        {
            highest = replica.WorkerId == exceptId ? highest : Math.Max(highest, replica.HighestAppliedIndex);
        }

        return highest;
    }

    /// <summary>Whether nothing was ever written to a shard: no replica reports progress, although one would know of it.</summary>
    public static bool WasNeverWrittenTo(IPlacementState state, Shard shard) =>
        !state.GetReplicas(shard).Any(replica => replica.HighestAppliedIndex != 0) && state.GetReplicas(shard).Any(replica => CanWitnessWrites(replica));

    /// <summary>Whether a proven replica reports its number of vectors, which allows a comparison with a new replica.</summary>
    public static bool HasReferenceVectorCount(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { VectorCount: not null, IsProven: true });

    /// <summary>
    /// Whether a replica would know of any write to its shard. A worker reports only the writes since its start, so this
    /// takes an initial member that has run since before the shard existed. Basic workers never report writes.
    /// </summary>
    public static bool CanWitnessWrites(in Replica replica)
    {
        if (replica is not { IsInitialMember: true, IsLive: true, Worker: { } worker })
        {
            return false;
        }

        var hasSeenAllWrites = replica.Shard.Replicas.Contains(worker.Id)
            && ReplicaIndexes.AreTracked(worker)
            && replica.HasRunSinceCreation;
        if (!hasSeenAllWrites)
        {
            return false;
        }

        return worker.Protocol == WorkerProtocol.Extended
            || BasicWorkers.FindBasicHost(replica.State, replica.Shard) == 0;
    }

    /// <summary>Whether two replicas count the same vectors at the same moment. An empty one could reach an older count by new writes.</summary>
    public static bool HaveEqualCounts(in Replica replica, in Replica other)
    {
        var isCountCurrent = other is { IsLive: true, IsHung: false };
        if (!isCountCurrent || other.VectorCount != replica.VectorCount)
        {
            return false;
        }

        return other.AppliedIndex == replica.AppliedIndex || other.AppliedIndex == 0 || replica.AppliedIndex == 0;
    }

    private static bool IsProvable(in Replica replica) => IsRequired(replica.State) && replica is { Reason: not CopyReason.None, IsMarked: false };

    // The senders were proven when they sent. If the shard has lost all its proofs since, the move proves nothing.
    private static bool WasSentAllVectors(in Replica replica) =>
        replica.WasSentFullSnapshots && replica.State.GetReplicas(replica.Shard).Any(other => other.Reason == CopyReason.None);

    // Counts prove only a late copy: one that returns may hold old values. If all copies are late, none is better than the others.
    private static bool HasEqualVectorCount(Replica replica)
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

        return !replicas.Any(other => other.Reason != CopyReason.Late || !HaveEqualCounts(replica, other));
    }
}
