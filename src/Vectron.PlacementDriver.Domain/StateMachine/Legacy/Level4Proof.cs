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
/// <para>
/// <c>IsRecordedAsProven</c> and <c>IsRecordedAsComplete</c> read only the shard's lists. <c>IsProven</c> also rules
/// out a mark, a lost disk and a recent restart.
/// </para>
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
        if (recordsProofs && (IsProvenByMove(replica) || IsProvenByCount(replica)))
        {
            return shard.WithLegacyProof(state, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        if (!replica.IsRecordedAsComplete && Level4Guess.IsProbablyComplete(replica))
        {
            return shard.WithCopyCompleteButUnproven(state, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        return shard;
    }

    // A move proves its target by sending it only full snapshots from proven leaders. Those leaders may have lost their
    // proofs since, so the shard must still have a proven replica.
    private static bool IsProvenByMove(in Replica replica) =>
        replica.WasSentFullSnapshots && replica.State.GetReplicas(replica.Shard).Any(other => other.IsRecordedAsProven);

    private static bool IsProvenByCount(Replica replica)
    {
        if (replica.VectorCount is null || replica.HasJustRestarted)
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        if (replicas.Any(other => other.IsRecordedAsProven))
        {
            return replicas.Any(other => other.IsProven && CopyProof.HaveEqualCounts(replica, other));
        }

        // No replica is proven, so no better copy exists. It is enough that all replicas report the same count.
        bool Disagrees(Replica other) => !CopyProof.HaveEqualCounts(replica, other);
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
        var recordsProofs = state.FeatureLevel >= FeatureLevels.ProvenRemovals;
        var needsProofs = recordsProofs && CopyProof.IsRequired(state);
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

    /// <summary>
    /// Revokes a replica's proof if it missed a write while it was away: stopped, restarting, hung or cut off. The copy
    /// stays recorded as complete, so routes may still use it. Returns the updated shard.
    /// </summary>
    /// <param name="state">The state, which already contains the applied indexes from the worker's heartbeat.</param>
    /// <param name="shard">The replica's shard.</param>
    /// <param name="workerBefore">The replica's worker before that heartbeat.</param>
    public static Shard RevokeIfWritesWereMissed(IPlacementState state, Shard shard, Worker workerBefore)
    {
        var before = state.GetReplica(shard, workerBefore);
        if (state.FeatureLevel < FeatureLevels.ProvenRemovals || !WasAway(state, before))
        {
            return shard;
        }

        if (!before.IsRecordedAsProven || shard.Retiring)
        {
            return shard;
        }

        // Even one missed write may arrive as a snapshot without vectors: elections also fill the log until it is
        // compacted, and no heartbeat shows them.
        var shardIndexNow = CopyProof.GetHighestAppliedIndex(state, shard);
        var hasMissedWrites = shardIndexNow > before.HighestAppliedIndex;
        if (!hasMissedWrites || CopyProof.ReceivesFullSnapshots(before, IsProvenSender))
        {
            return shard;
        }

        return shard.WithCopyCompleteButUnproven(state, before.WorkerId);
    }

    private static bool WasAway(IPlacementState state, in Replica before)
    {
        if (before is { Worker.IsServing: false } or { HasJustRestarted: true } or { IsHung: true })
        {
            return true;
        }

        // A replica that waits for its first start is exempt here, because Level4Distrust handles a late start.
        if (before.IsStopped && !AwaitsFirstStart(before))
        {
            return true;
        }

        var namedLeader = before.LeaderView != 0;
        if (namedLeader)
        {
            return false;
        }

        // A replica that named no leader was cut off from its group if it has applied nothing since.
        var now = state.GetReplica(before.Shard, before.WorkerId);
        return now.AppliedIndex == before.AppliedIndex;
    }

    private static bool AwaitsFirstStart(in Replica replica) =>
        replica.AppliedIndex == 0 && replica.IsInitialMember && Level4Progress.WasCreatedAfterWorkerStart(replica);

    private static bool IsProvenSender(Replica replica) => replica.IsRecordedAsProven || IsProvenByMove(replica);
}
