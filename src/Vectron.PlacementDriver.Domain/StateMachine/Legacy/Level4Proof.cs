using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// The facts that prove, below feature level 5, that a replica holds all vectors of its shard. Never change them.
/// </summary>
/// <remarks>
/// An initial member is proven from the start. Any other replica is proven by one of these facts:
/// <list type="bullet">
/// <item>It was filled by proven leaders, and they and its worker have <see cref="WorkerCapability.FullSnapshots"/>.</item>
/// <item>It holds as many vectors as a proven replica at the same log index.</item>
/// <item>Its shard was still unwritten after it had joined.</item>
/// <item>An operator has confirmed it.</item>
/// </list>
/// A replica loses its proof if the shard is written while it is away. <see cref="Level4Guess"/> has the weaker evidence
/// that is good enough for routes.
/// </remarks>
internal static class Level4Proof
{
    /// <summary>Records what is known about a replica that has caught up. Returns the updated shard.</summary>
    public static Shard Evaluate(in Replica replica)
    {
        var (state, shard) = (replica.State, replica.Shard);
        if (!CopyProof.IsRequired(state) || replica.HasProof || replica.Worker is null)
        {
            return shard;
        }

        var recordsProofs = state.FeatureLevel >= FeatureLevels.ProvenRemovals;
        if (recordsProofs && (WasSentAllVectors(replica) || HasEqualVectorCount(replica)))
        {
            return shard.WithListedProof(state, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        if (!replica.IsRecordedAsComplete && Level4Guess.IsProbablyComplete(replica))
        {
            return shard.WithGuess(state, replica.WorkerId, isComplete: true) with { CopyFailedUnixMs = null };
        }

        return shard;
    }

    /// <summary>
    /// Proves all replicas that have joined a shard, if the shard was never written to. The witness is the replica that
    /// has just reported, and it must be in a position to know of any write. Returns the updated shard.
    /// </summary>
    public static Shard ProveIfUnwritten(in Replica witness)
    {
        var (state, shard) = (witness.State, witness.Shard);
        var recordsProofs = state.FeatureLevel >= FeatureLevels.ProvenRemovals && CopyProof.IsRequired(state);
        if (!recordsProofs || AreAllProven(state, shard))
        {
            return shard;
        }

        var isUnwritten = CopyProof.CanWitnessWrites(witness) && CopyProof.GetHighestAppliedIndex(state, shard) == 0;
        if (!isUnwritten)
        {
            return shard;
        }

        foreach (var replica in state.GetReplicas(witness.Shard))
        {
            // A replica that names a leader is in contact with its group.
            var isBeingAdded = replica.IsCatchingUp && shard.Move!.Phase == MovePhase.Adding;
            var hasJoined = replica.LeaderView != 0 && !isBeingAdded;
            if (hasJoined && replica is { HasProof: false, IsLive: true })
            {
                shard = shard.WithListedProof(state, replica.WorkerId);
            }
        }

        return shard;
    }

    /// <summary>
    /// Revokes a replica's proof if the replica was away and missed a write. Even one missed write may mean that the
    /// replica gets a snapshot without vectors, because elections compact the log too and no heartbeat shows them.
    /// Returns the updated shard.
    /// </summary>
    /// <param name="before">The replica as its worker was before the heartbeat. The state already contains the heartbeat.</param>
    public static Shard RevokeIfWritesWereMissed(in Replica before)
    {
        var (state, shard) = (before.State, before.Shard);
        if (state.FeatureLevel < FeatureLevels.ProvenRemovals || !WasAway(before))
        {
            return shard;
        }

        if (!before.HasProof || shard.Retiring)
        {
            return shard;
        }

        // WithGuess removes the proof. The copy stays recorded as complete, so routes may still use it.
        var hasMissedWrites = CopyProof.GetHighestAppliedIndex(state, shard) > before.HighestAppliedIndex;
        return hasMissedWrites && !CopyProof.ReceivesFullSnapshots(before, IsProvenSender)
            ? shard.WithGuess(state, before.WorkerId, isComplete: true)
            : shard;
    }

    /// <summary>Whether all replicas of a shard are recorded as proven.</summary>
    public static bool AreAllProven(IPlacementState state, Shard shard)
    {
        var provenIds = shard.GetProvenIds(state);
        foreach (var id in shard.Replicas)
        {
            if (!provenIds.AsSpan().Contains(id))
            {
                return false;
            }
        }

        return true;
    }

    // An initial member that is about to start for the first time was not away. Level4Evidence handles a late start.
    private static bool WasAway(in Replica before)
    {
        if (before is { Worker.IsServing: false } or { HasJustRestarted: true } or { IsHung: true })
        {
            return true;
        }

        if (before.IsStopped && !IsFirstStart(before))
        {
            return true;
        }

        // A replica that named no leader, and has applied nothing since, was cut off from its group.
        return before.LeaderView == 0
            && before.AppliedIndex == before.State.GetReplica(before.Shard, before.WorkerId).AppliedIndex;
    }

    private static bool IsFirstStart(in Replica before) =>
        before.AppliedIndex == 0 && before.IsInitialMember && Level4Evidence.WasRegisteredBeforeShardCreation(before);

    private static bool IsProvenSender(Replica replica) => replica.HasProof || WasSentAllVectors(replica);

    // Full snapshots prove a move's target only while the shard still has a proven replica. The senders counted as
    // proven when they sent, but may have lost their proofs since.
    private static bool WasSentAllVectors(in Replica replica) =>
        replica.WasSentFullSnapshots && replica.State.GetReplicas(replica.Shard).Any(other => other.HasProof);

    // The replica must report as many vectors as a proven replica. If no replica is proven, it is enough that all
    // replicas report the same count, because no better copy exists.
    private static bool HasEqualVectorCount(Replica replica)
    {
        if (replica is not { VectorCount: not null, HasJustRestarted: false })
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        if (replicas.Any(other => other.HasProof))
        {
            // HasProof is only the record. IsProven also rules out a mark, a lost disk and a recent restart.
            return replicas.Any(other => other.IsProven && CopyProof.HaveEqualCounts(replica, other));
        }

        bool Disagrees(Replica other) => !CopyProof.HaveEqualCounts(replica, other);
        return replica.Shard.Replicas.Length > 1 && !replicas.Any(Disagrees, exceptId: replica.WorkerId);
    }
}
