using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Below feature level 5, updates the records of a worker's copies from what the worker reports.
/// </summary>
/// <remarks>
/// A copy is recorded as <em>proven</em> if it is known to hold all vectors, and as <em>complete</em> if it at least
/// probably does. A replica that misses writes may get a Raft snapshot without vectors. So it can lose its proof. If it
/// is far behind, it is also <em>distrusted</em>, which means that it is no longer recorded as complete.
/// </remarks>
internal static class Level4Evidence
{
    /// <summary>Revokes proofs, distrusts copies and grants proofs after a heartbeat, in this order.</summary>
    /// <param name="draft">The state, which must already contain the heartbeat's data.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    /// <param name="runningShardIds">The shards that the worker reports as running.</param>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker before, ImmutableArray<ulong> runningShardIds)
    {
        var after = draft.FindWorker(before.Id);
        if (after is null || IsSettled(draft, before, after, runningShardIds))
        {
            return;
        }

        // "before" shows which replicas were away, and "after" shows how far they have got since.
        RevokeOutdatedProofs(draft, before, after.Shards);
        DistrustReplicasThatFellBehind(draft, before, after);
        ProveReportedCopies(draft, after, runningShardIds);
    }

    /// <summary>
    /// Handles a worker that has restarted with support for full snapshots. Its previous process may have sent or
    /// received snapshots without vectors. So before the new capability takes effect, this method distrusts the
    /// recently restarted replicas of the worker's shards that are far behind.
    /// </summary>
    public static void HandleGainOfFullSnapshots(PlacementDraft draft, Worker upgrading)
    {
        foreach (var worker in draft.AllWorkers.Where(candidate => candidate.EarlierIndexes is not null).ToArray())
        {
            var earlierIndexes = worker.EarlierIndexes!.Value;
            var indexesOfSharedShards = earlierIndexes.Where(index => upgrading.Shards.Contains(index.ShardId));
            foreach (var (shardId, appliedIndex) in indexesOfSharedShards)
            {
                Level4Distrust.DistrustIfFarBehind(draft, worker.Id, shardId, appliedIndex);
            }
        }
    }

    // Whether this is the usual case, in which no rule has anything to do.
    private static bool IsSettled(
        PlacementDraft draft, Worker before, Worker after, ImmutableArray<ulong> runningShardIds)
    {
        var wasServing = before is { IsServing: true, HasJustRestarted: false, HasHungReplicas: false };
        var hadShardsAndRanAll = !before.Shards.IsEmpty && before.StoppedShards.IsEmpty;
        var runsExactlyItsShards = after.StoppedShards.IsEmpty && runningShardIds.Length == after.Shards.Count;
        return wasServing && hadShardsAndRanAll && runsExactlyItsShards && AreAllShardsSettled(draft, after);
    }

    private static bool AreAllShardsSettled(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is not { Move: null } shard)
            {
                return false;
            }

            var knowsLeader = draft.GetReplica(shard, worker).LeaderView != 0;
            if (!knowsLeader || !Level4Proof.AreAllProven(draft, shard))
            {
                return false;
            }
        }

        return true;
    }

    private static void RevokeOutdatedProofs(PlacementDraft draft, Worker before, ImmutableSortedSet<ulong> shardIds)
    {
        foreach (var id in shardIds)
        {
            if (draft.FindShard(id) is { } shard)
            {
                PutIfChanged(draft, shard, Level4Revocation.RevokeIfWritesWereMissed(draft, shard, before));
            }
        }
    }

    private static void DistrustReplicasThatFellBehind(PlacementDraft draft, Worker before, Worker after)
    {
        if (Level4RestartCheck.IsDue(draft, after))
        {
            // Finish stores a newer version of the worker in the draft. The rules below must still use "after",
            // because old log entries were applied that way.
            Level4RestartCheck.Finish(draft, after);
        }

        Level4Distrust.DistrustPreviouslyStopped(draft, before);
        Level4Distrust.DistrustStillHung(draft, before, after);
        Level4Distrust.DistrustSilentOrCutOff(draft, before, after);
        Level4Distrust.DistrustLateStarters(draft, after);
    }

    private static void ProveReportedCopies(PlacementDraft draft, Worker worker, ImmutableArray<ulong> runningIds)
    {
        foreach (var id in runningIds)
        {
            if (draft.FindShard(id) is { } shard && shard.BootstrapMembers.Contains(worker.Id))
            {
                var updated = Level4Proof.ProveIfUnwritten(draft.GetReplica(shard, worker));
                PutIfChanged(draft, shard, updated);
                ProveCopyIfPossible(draft, updated, worker.Id);
            }
        }

        // A vector count in a load report may prove any copy, not only that of an initial member.
        foreach (var load in worker.ShardLoads)
        {
            if (draft.FindShard(load.ShardId) is { } shard)
            {
                ProveCopyIfPossible(draft, shard, worker.Id);
            }
        }
    }

    // Skip a joining replica: MoveSteps checks that replica once it has caught up. Until then the replica may be empty,
    // and the leader that it copies from may change.
    private static void ProveCopyIfPossible(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (draft.GetReplica(shard, workerId) is { Shard.Retiring: false, IsCatchingUp: false } replica)
        {
            PutIfChanged(draft, shard, Level4Proof.ProveIfPossible(replica));
        }
    }

    private static void PutIfChanged(PlacementDraft draft, Shard shard, Shard updated)
    {
        if (!ReferenceEquals(shard, updated))
        {
            draft.Put(updated);
        }
    }
}
