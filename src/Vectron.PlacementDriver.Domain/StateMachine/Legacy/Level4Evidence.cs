using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Below feature level 5, updates which of a worker's replicas are known to hold all vectors
/// (<see cref="Level4Proof"/>), and which probably do (<see cref="Level4Guess"/>). Both kinds count as complete.
/// </summary>
internal static class Level4Evidence
{
    // How long to wait after a worker restarts before checking its replicas. Heartbeats come every 5 s, so this gives
    // all the other members of its shards time to report.
    private const long RestartCheckDelayMs = 10_000;

    /// <summary>The indexes that a worker's replicas had applied before it restarted; null if unknown.</summary>
    public static ImmutableArray<ReplicaIndex>? GetIndexesBeforeRestart(PlacementDraft draft, Worker worker)
    {
        // If EarlierIndexes is still set, the indexes saved at a previous restart have not been checked yet. Keep them.
        if (worker.EarlierIndexes is not null || worker.Indexes is null)
        {
            return worker.EarlierIndexes;
        }

        var indexes = ImmutableArray.CreateBuilder<ReplicaIndex>(worker.Shards.Count);
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { } shard && FindAppliedIndex(draft, worker, shard) is { } appliedIndex)
            {
                indexes.Add(new ReplicaIndex(id, appliedIndex));
            }
        }

        return indexes.Count == 0 ? null : indexes.ToImmutable();
    }

    /// <summary>
    /// Re-evaluates which of a worker's replicas are complete. The draft must already contain the heartbeat's data.
    /// </summary>
    /// <param name="draft">The state.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    /// <param name="runningShardIds">The shards that the worker reports as running.</param>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker before, ImmutableArray<ulong> runningShardIds)
    {
        var workerId = before.Id;
        if (draft.FeatureLevel < FeatureLevels.CompleteCopies || draft.FindWorker(workerId) is not { } worker || IsSettled(draft, before, worker, runningShardIds))
        {
            return;
        }

        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { } shard)
            {
                Update(draft, shard, Level4Proof.RevokeIfWritesWereMissed(draft.GetReplica(shard, before)));
            }
        }

        // HasJustRestarted means that EarlierIndexes is set, so it stays true until this check has run.
        if (worker.HasJustRestarted && draft.ClockUnixMs - worker.RegisteredUnixMs >= RestartCheckDelayMs)
        {
            FinishRestartCheck(draft, worker);
        }

        // A worker with many shards takes a while to start them all. Meanwhile the other replicas keep writing, so a
        // replica that was not running at the previous heartbeat may have missed log entries.
        foreach (var stopped in before.StoppedShards)
        {
            if (ReplicaIndexes.Find(before.Indexes, stopped.ShardId) is var appliedIndex and > 0)
            {
                CheckMissedEntries(draft, workerId, stopped.ShardId, appliedIndex);
            }
        }

        CheckStalledReplicas(draft, before, worker);
        foreach (var stopped in worker.StoppedShards)
        {
            CheckLateStart(draft, worker, stopped.ShardId);
        }

        foreach (var id in runningShardIds)
        {
            if (draft.FindShard(id) is { } shard && shard.BootstrapMembers.Contains(workerId))
            {
                var updated = Update(draft, shard, Level4Proof.ProveIfUnwritten(draft.GetReplica(shard, worker)));
                EvaluateCopy(draft, updated, workerId);
            }
        }

        foreach (var load in worker.ShardLoads)
        {
            if (draft.FindShard(load.ShardId) is { } shard)
            {
                EvaluateCopy(draft, shard, workerId);
            }
        }
    }

    /// <summary>Checks which entries a restarted worker has missed, and forgets its earlier indexes.</summary>
    public static void FinishRestartCheck(PlacementDraft draft, Worker worker)
    {
        var earlierIndexes = worker.EarlierIndexes!.Value;
        foreach (var (shardId, appliedIndex) in earlierIndexes)
        {
            CheckMissedEntries(draft, worker.Id, shardId, appliedIndex);
        }

        draft.Put(draft.FindWorker(worker.Id)! with { EarlierIndexes = null, Indexes = MergeIndexes(draft, worker, earlierIndexes) });
    }

    /// <summary>
    /// Handles a worker that has restarted with support for full snapshots. Its previous process may have sent or
    /// received snapshots without vectors. So before the new capability takes effect, this method checks whether the
    /// recently restarted replicas of the worker's shards still count as complete.
    /// </summary>
    public static void HandleUpgrade(PlacementDraft draft, Worker before)
    {
        foreach (var worker in draft.AllWorkers.Where(worker => worker.HasJustRestarted).ToArray())
        {
            foreach (var (shardId, appliedIndex) in worker.EarlierIndexes!.Value.Where(index => before.Shards.Contains(index.ShardId)))
            {
                CheckMissedEntries(draft, worker.Id, shardId, appliedIndex);
            }
        }
    }

    /// <summary>Handles replicas that make no progress although their worker sends heartbeats.</summary>
    public static void HandleStalledReplicas(PlacementDraft draft, Worker worker, IEnumerable<ulong> shardIds)
    {
        foreach (var id in shardIds)
        {
            if (draft.FindShard(id) is { } shard)
            {
                CheckMissedEntriesUnlessLastCopy(draft, worker, shard);
            }
        }
    }

    /// <summary>
    /// Whether a complete replica may be cut off from its group: its worker sends heartbeats, but the last heartbeat
    /// reported no leader. Such a replica could get a snapshot without vectors when it reconnects.
    /// </summary>
    public static bool MayBeCutOff(in Replica replica) =>
        replica is { Shard.Bootstrapped: true, LeaderView: 0, Worker: { Healthy: true } worker, IsRecordedAsComplete: true }
        && FindAppliedIndex(replica.State, worker, replica.Shard) is not null
        && !ReceivesFullSnapshots(replica);

    /// <summary>
    /// Whether the worker has been running since before the shard existed. After a restore or import (recognized by
    /// the raised shard epoch) this is unknown, so the result is false.
    /// </summary>
    public static bool WasRegisteredBeforeShardCreation(in Replica replica) =>
        replica.Shard.Epoch < EpochBump.Increment && replica.Worker?.RegisteredUnixMs < replica.State.FindCollection(replica.Shard.Collection)?.CreatedUnixMs;

    // The usual case, in which no rule has anything to do: the worker was not away, it runs exactly its shards, each
    // of its replicas knows a leader, and all replicas of these shards are proven.
    private static bool IsSettled(PlacementDraft draft, Worker before, Worker worker, ImmutableArray<ulong> runningShardIds)
    {
        if (before is not { IsServing: true, HasJustRestarted: false, HasHungReplicas: false, StoppedShards.IsEmpty: true, Shards.IsEmpty: false }
            || !worker.StoppedShards.IsEmpty
            || runningShardIds.Length != worker.Shards.Count)
        {
            return false;
        }

        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is not { Move: null } shard || draft.GetReplica(shard, worker).LeaderView == 0 || !Level4Proof.AreAllProven(draft, shard))
            {
                return false;
            }
        }

        return true;
    }

    // A hung replica does not fall behind until the other replicas accept writes, which may happen later. So keep
    // checking the hung replica for as long as it makes no progress.
    private static void CheckStalledReplicas(PlacementDraft draft, Worker before, Worker worker)
    {
        if (before.HungShards is { } hung)
        {
            HandleStalledReplicas(draft, worker, hung.Where(IsStalled));
        }

        // A worker may have fallen behind if it was offline or lost contact with its Raft groups. If it merely could
        // not reach the driver, it has kept up with its groups.
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is not { } shard)
            {
                continue;
            }

            if (!before.Healthy && FindAppliedIndex(draft, worker, shard) is { } appliedIndex)
            {
                CheckMissedEntries(draft, worker.Id, id, appliedIndex);
            }
            else if (MayBeCutOff(draft.GetReplica(shard, worker)) && IsStalled(id))
            {
                CheckMissedEntriesUnlessLastCopy(draft, worker, shard);
            }
        }

        bool IsStalled(ulong id) => ReplicaIndexes.Find(before.Indexes, id) == ReplicaIndexes.Find(worker.Indexes, id);
    }

    // A shard's only complete replica keeps that status even if it stalls, because it has the most data. Requests to
    // that replica may fail, but that is better than empty results from an incomplete replica.
    private static void CheckMissedEntriesUnlessLastCopy(PlacementDraft draft, Worker worker, Shard shard)
    {
        if (FindAppliedIndex(draft, worker, shard) is { } appliedIndex
            && draft.GetReplicas(shard).Any(other => other.WasComplete, exceptId: worker.Id))
        {
            CheckMissedEntries(draft, worker.Id, shard.Id, appliedIndex);
        }
    }

    // A worker reports an index for a shard only after a write to that shard. If the worker has run the shard ever
    // since its creation, a missing index means 0; otherwise the index is unknown. A basic worker never reports an
    // index.
    private static ulong? FindAppliedIndex(IPlacementState state, Worker worker, Shard shard)
    {
        var appliedIndex = ReplicaIndexes.Find(worker.Indexes, shard.Id);
        if (appliedIndex > 0)
        {
            return appliedIndex;
        }

        var wouldHaveReportedWrites = !worker.IsBasic
            && shard.BootstrapMembers.Contains(worker.Id)
            && WasRegisteredBeforeShardCreation(state.GetReplica(shard, worker));
        return wouldHaveReportedWrites ? 0 : null;
    }

    // A restarted worker reports no index for a shard until the next write. Until then, keep the index from before the
    // restart, unless the replica was so far behind that a snapshot has probably replaced its data.
    private static ImmutableArray<ReplicaIndex> MergeIndexes(
        PlacementDraft draft, Worker worker, ImmutableArray<ReplicaIndex> earlierIndexes)
    {
        var kept = earlierIndexes.Where(index => index.Applied > 0 && IsStillValid(index));
        return [.. kept.Concat(worker.Indexes ?? []).OrderBy(index => index.ShardId)];

        bool IsStillValid(ReplicaIndex index) => ReplicaIndexes.Find(worker.Indexes, index.ShardId) == 0
            && draft.FindShard(index.ShardId) is { } shard
            && !Level4Guess.MayNeedSnapshot(draft, shard, worker.Id, index.Applied);
    }

    // Skip a joining replica: MoveSteps checks that replica once it has caught up. Until then the replica may be empty,
    // and the leader that it copies from may change.
    private static void EvaluateCopy(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (draft.GetReplica(shard, workerId) is { Shard.Retiring: false, IsCatchingUp: false } replica)
        {
            Update(draft, shard, Level4Proof.Evaluate(replica));
        }
    }

    private static Shard Update(PlacementDraft draft, Shard shard, Shard updated)
    {
        if (!ReferenceEquals(shard, updated))
        {
            draft.Put(updated);
        }

        return updated;
    }

    // An initial member that starts after its shard is already serving may get a snapshot instead of the first log
    // entries. That snapshot may contain no vectors.
    private static void CheckLateStart(PlacementDraft draft, Worker worker, ulong shardId)
    {
        if (draft.FindShard(shardId) is { Bootstrapped: true, Retiring: false } shard
            && draft.GetReplica(shard, worker) is { IsInitialMember: true, IsRecordedAsComplete: true, LeaderView: 0, AppliedIndex: 0 }
            && WasRegisteredBeforeShardCreation(draft.GetReplica(shard, worker))
            && !ReceivesFullSnapshots(draft.GetReplica(shard, worker)))
        {
            draft.Put(shard.WithGuess(draft, worker.Id, isComplete: false));
        }
    }

    private static bool ReceivesFullSnapshots(in Replica replica) => CopyProof.ReceivesFullSnapshots(replica, sender => sender.IsRecordedAsComplete);

    // Records a replica as not complete if it missed more entries than the log retains. Such a replica gets a snapshot
    // instead, which may contain no vectors.
    private static void CheckMissedEntries(PlacementDraft draft, ulong workerId, ulong shardId, ulong appliedIndex)
    {
        if (draft.FindShard(shardId) is { Retiring: false } shard
            && draft.GetReplica(shard, workerId).IsRecordedAsComplete
            && Level4Guess.MayNeedSnapshot(draft, shard, workerId, appliedIndex)
            && !ReceivesFullSnapshots(draft.GetReplica(shard, workerId)))
        {
            // The leader sends its copy to a move's target, so the target may now lack vectors too.
            var isSender = shard.LeaderId == workerId && shard.Move is { SentVectors: true };
            draft.Put(shard.WithGuess(draft, workerId, isComplete: false) with
            {
                Move = isSender ? shard.Move! with { SentVectors = false } : shard.Move,
            });
        }
    }
}
