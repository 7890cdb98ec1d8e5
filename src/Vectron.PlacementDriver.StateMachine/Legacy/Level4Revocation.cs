using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// At feature level 4, takes the proof from a replica that missed a write while it was away: stopped, restarting, hung
/// or cut off. The copy stays recorded as complete, so routes may still use it. Never change this rule.
/// </summary>
internal static class Level4Revocation
{
    /// <summary>Returns the shard without the replica's proof, if the replica has missed a write.</summary>
    /// <param name="state">The state, which already contains the applied indexes from the worker's heartbeat.</param>
    /// <param name="shard">The replica's shard.</param>
    /// <param name="workerBefore">The replica's worker before that heartbeat.</param>
    public static Shard RevokeIfWritesWereMissed(IPlacementState state, Shard shard, Worker workerBefore)
    {
        // This replica shows what the worker had reported before the heartbeat.
        var before = state.GetReplica(shard, workerBefore);
        if (state.FeatureLevel < Level4.ProvenRemovals || !WasAway(state, before))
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

        return shard.WithLegacyDoubt(state, before.WorkerId);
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
        replica.AppliedIndex == 0 && replica.IsInitialMember && Level4Progress.HasWorkerRunSinceCreation(replica);

    private static bool IsProvenSender(Replica replica) =>
        replica.IsRecordedAsProven || Level4Proof.IsProvenByMove(replica);
}
