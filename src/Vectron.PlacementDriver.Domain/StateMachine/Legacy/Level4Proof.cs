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
/// An initial member starts with a proof, but can lose it. A replica without a proof gets it from one of these facts:
/// <list type="bullet">
/// <item>Only proven leaders filled it, and both sides have <see cref="WorkerCapability.FullSnapshots"/>.</item>
/// <item>It holds as many vectors as a proven replica at the same log index.</item>
/// <item>Its shard was still unwritten after it had joined.</item>
/// <item>An operator has confirmed it.</item>
/// </list>
/// <see cref="Level4Guess"/> has the weaker evidence that is good enough for routes.
/// </remarks>
internal static class Level4Proof
{
    /// <summary>
    /// Records a proof for a replica that has caught up. If no fact proves the replica but it is probably complete,
    /// records that guess instead. Either also clears <c>CopyFailedUnixMs</c>, so plans no longer expect the next
    /// proof to fail. Returns the updated shard.
    /// </summary>
    public static Shard ProveIfPossible(in Replica replica)
    {
        var state = replica.State;
        var shard = replica.Shard;
        var needsProof = CopyProof.IsRequired(state) && !replica.IsRecordedAsProven;
        if (!needsProof || replica.Worker is null)
        {
            return shard;
        }

        var recordsProofs = state.FeatureLevel >= FeatureLevels.ProvenRemovals;
        if (recordsProofs && IsShownToHoldAllVectors(replica))
        {
            return shard.WithLegacyProof(state, replica.WorkerId) with { CopyFailedUnixMs = null };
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
        var state = witness.State;
        var shard = witness.Shard;
        var recordsProofs = state.FeatureLevel >= FeatureLevels.ProvenRemovals;
        var needsProofs = recordsProofs && CopyProof.IsRequired(state);
        if (!needsProofs || AreAllProven(state, shard))
        {
            return shard;
        }

        var isUnwritten = CopyProof.WouldKnowOfAnyWrite(witness) && CopyProof.GetHighestAppliedIndex(state, shard) == 0;
        if (!isUnwritten)
        {
            return shard;
        }

        foreach (var replica in state.GetReplicas(witness.Shard))
        {
            var namesLeader = replica.LeaderView != 0;

            // A move's target counts as catching up already in the Adding phase, when it may not have joined yet.
            var isBeingAdded = replica.IsCatchingUp && shard.Move!.Phase == MovePhase.Adding;
            var hasJoined = namesLeader && !isBeingAdded;
            if (hasJoined && replica is { IsRecordedAsProven: false, IsLive: true })
            {
                shard = shard.WithLegacyProof(state, replica.WorkerId);
            }
        }

        return shard;
    }

    /// <summary>
    /// Revokes a replica's proof if it missed a write while it was away: stopped, restarting, hung or cut off.
    /// Returns the updated shard.
    /// </summary>
    /// <param name="before">The replica as its worker was before the heartbeat. The state already contains the heartbeat.</param>
    public static Shard RevokeIfWritesWereMissed(in Replica before)
    {
        var state = before.State;
        var shard = before.Shard;
        if (state.FeatureLevel < FeatureLevels.ProvenRemovals || !WasAway(before))
        {
            return shard;
        }

        if (!before.IsRecordedAsProven || shard.Retiring)
        {
            return shard;
        }

        // Even one missed write may arrive as a snapshot without vectors: elections also fill the log until it is
        // compacted, and no heartbeat shows them.
        var hasMissedWrites = CopyProof.GetHighestAppliedIndex(state, shard) > before.HighestAppliedIndex;
        if (!hasMissedWrites || CopyProof.ReceivesFullSnapshots(before, IsProvenSender))
        {
            return shard;
        }

        // A guess replaces the proof. The copy stays recorded as complete, so routes may still use it.
        return shard.WithGuess(state, before.WorkerId, isComplete: true);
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

    private static bool IsShownToHoldAllVectors(in Replica replica) =>
        WasSentAllVectors(replica) || HasEqualVectorCount(replica);

    private static bool WasAway(in Replica before)
    {
        if (before is { Worker.IsServing: false } or { HasJustRestarted: true } or { IsHung: true })
        {
            return true;
        }

        // A replica that waits for its first start is exempt here, because Level4Evidence handles a late start.
        if (before.IsStopped && !AwaitsFirstStart(before))
        {
            return true;
        }

        var namedNoLeader = before.LeaderView == 0;
        var wasCutOffFromGroup = namedNoLeader && HasAppliedNothingSince(before);
        return wasCutOffFromGroup;
    }

    private static bool HasAppliedNothingSince(in Replica before)
    {
        var now = before.State.GetReplica(before.Shard, before.WorkerId);
        return now.AppliedIndex == before.AppliedIndex;
    }

    private static bool AwaitsFirstStart(in Replica before) =>
        before.AppliedIndex == 0 && before.IsInitialMember && Level4Evidence.WasRegisteredBeforeShardCreation(before);

    private static bool IsProvenSender(Replica replica) => replica.IsRecordedAsProven || WasSentAllVectors(replica);

    // Full snapshots prove a move's target only while the shard still has a proven replica. The senders counted as
    // proven when they sent, but may have lost their proofs since.
    private static bool WasSentAllVectors(in Replica replica) =>
        replica.WasSentFullSnapshots && replica.State.GetReplicas(replica.Shard).Any(other => other.IsRecordedAsProven);

    private static bool HasEqualVectorCount(Replica replica)
    {
        if (replica.VectorCount is null || replica.HasJustRestarted)
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        if (replicas.Any(other => other.IsRecordedAsProven))
        {
            // IsRecordedAsProven is only the record. IsProven also rules out a mark, a lost disk and a recent restart.
            return replicas.Any(other => other.IsProven && CopyProof.HaveEqualCounts(replica, other));
        }

        // No replica is proven, so no better copy exists. It is enough that all replicas report the same count.
        bool Disagrees(Replica other) => !CopyProof.HaveEqualCounts(replica, other);
        return replica.Shard.Replicas.Length > 1 && !replicas.Any(Disagrees, exceptId: replica.WorkerId);
    }
}
