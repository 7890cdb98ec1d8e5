using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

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
/// <see cref="Level4Revocation"/> takes proofs away. <see cref="Level4Guess"/> has the weaker evidence that is good
/// enough for routes.
/// </remarks>
internal static class Level4Proof
{
    /// <summary>
    /// Returns the shard with a proof for a replica that has caught up or, failing that, with the guess that it is
    /// complete. In both cases the copying has worked, so the shard forgets its last failed attempt.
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

        if (HasListOfProofs(state) && (IsProvenByMove(replica) || IsProvenByCount(replica)))
        {
            return shard.WithLegacyProof(state, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        if (!replica.IsRecordedAsComplete && Level4Guess.IsProbablyComplete(replica))
        {
            return shard.WithLegacyDoubt(state, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        return shard;
    }

    // Level 4 adds that list. Earlier levels can record only a guess.
    private static bool HasListOfProofs(IPlacementState state) => state.FeatureLevel >= Level4.ProvenRemovals;

    /// <summary>
    /// Whether a move has sent the replica only full snapshots from proven leaders. Those leaders may have lost their
    /// proofs since, so the shard must still have a proven replica.
    /// </summary>
    public static bool IsProvenByMove(in Replica replica) =>
        replica.WasSentFullSnapshots && replica.State.GetReplicas(replica.Shard).Any(other => other.IsRecordedAsProven);

    private static bool IsProvenByCount(Replica replica)
    {
        if (Level12CountProof.FindCount(replica) is null || replica.HasJustRestarted)
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        var hasAnyRecordedProof = replicas.Any(other => other.IsRecordedAsProven);
        if (hasAnyRecordedProof)
        {
            // The record alone is not enough for a comparison. IsProven also rules out a mark, a lost disk and a
            // recent restart.
            return replicas.Any(other => other.IsProven && Level12CountProof.HaveEqualCounts(replica, other));
        }

        // No better copy exists, so it is enough that all replicas report the same count.
        bool Disagrees(Replica other) => !Level12CountProof.HaveEqualCounts(replica, other);
        return replica.Shard.Replicas.Length > 1 && !replicas.Any(Disagrees, exceptId: replica.WorkerId);
    }

    /// <summary>
    /// Proves all replicas that have joined a shard, if the shard was never written to. Only a reporter that would know
    /// of any write can show that. The reporter is the replica that has just reported. Returns the updated shard.
    /// </summary>
    public static Shard ProveIfUnwritten(in Replica reporter)
    {
        var state = reporter.State;
        var shard = reporter.Shard;
        var needsProofs = HasListOfProofs(state) && CopyProof.IsRequired(state);
        if (!needsProofs || AreAllProven(state, shard))
        {
            return shard;
        }

        var isUnwritten = CopyProof.WouldKnowOfAnyWrite(reporter)
            && CopyProof.GetHighestAppliedIndex(state, shard) == 0;
        if (!isUnwritten)
        {
            return shard;
        }

        foreach (var replica in state.GetReplicas(reporter.Shard))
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
}
