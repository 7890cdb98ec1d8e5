using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>What a worker's heartbeat proves about the completeness of its replicas, see <see cref="CopyRule"/>.</summary>
internal static class CopyEvidence
{
    // Long enough for every other member to report after the restart: heartbeats come every 5 s.
    private const long JudgedAfterMs = 10_000;

    /// <summary>The indexes that a worker's replicas had applied before it restarted; null when none is known.</summary>
    public static ImmutableArray<ReplicaIndex>? IndexesBeforeRestart(PlacementDraft draft, Worker worker)
    {
        if (worker.EarlierIndexes is not null || worker.Indexes is null)
        {
            return worker.EarlierIndexes;
        }

        var indexes = ImmutableArray.CreateBuilder<ReplicaIndex>(worker.Shards.Count);
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { } shard && FindApplied(draft, worker, shard) is { } applied)
            {
                indexes.Add(new ReplicaIndex(id, applied));
            }
        }

        return indexes.Count == 0 ? null : indexes.ToImmutable();
    }

    /// <summary>Evaluates a heartbeat whose report is already in the draft.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    /// <param name="running">The shards that it reports as running.</param>
    public static void TakeHeartbeat(PlacementDraft draft, Worker before, ImmutableArray<ulong> running)
    {
        var workerId = before.Id;
        if (draft.FeatureLevel < FeatureLevels.CompleteCopies || draft.FindWorker(workerId) is not { } worker)
        {
            return;
        }

        if (worker.EarlierIndexes is { } earlier && draft.ClockUnixMs - worker.RegisteredUnixMs >= JudgedAfterMs)
        {
            foreach (var (shardId, applied) in earlier)
            {
                JudgeMissed(draft, workerId, shardId, applied);
            }

            draft.Put(draft.FindWorker(workerId)! with { EarlierIndexes = null, Indexes = Continue(draft, worker, earlier) });
        }

        // A worker with many shards takes a while to start them all, and the others go on meanwhile.
        foreach (var stopped in before.StoppedShards)
        {
            if (ReplicaIndexes.Find(before.Indexes, stopped.ShardId) is var applied and > 0)
            {
                JudgeMissed(draft, workerId, stopped.ShardId, applied);
            }
        }

        JudgeStandstill(draft, before, worker);
        foreach (var stopped in worker.StoppedShards)
        {
            JudgeLateStart(draft, worker, stopped.ShardId);
        }

        foreach (var id in running)
        {
            if (draft.FindShard(id) is { } shard && shard.BootstrapMembers.Contains(workerId))
            {
                JudgeCopy(draft, shard, workerId);
            }
        }

        foreach (var load in worker.ShardLoads)
        {
            if (draft.FindShard(load.ShardId) is { } shard)
            {
                JudgeCopy(draft, shard, workerId);
            }
        }
    }

    /// <summary>
    /// Evaluates that a worker has restarted with full snapshots. Its former process may have sent, or taken, snapshots without vectors, so
    /// what has restarted lately is judged before the worker's new capabilities count.
    /// </summary>
    public static void TakeUpgrade(PlacementDraft draft, Worker before)
    {
        foreach (var worker in draft.AllWorkers.Where(worker => worker.EarlierIndexes is not null).ToArray())
        {
            foreach (var (shardId, applied) in worker.EarlierIndexes!.Value.Where(index => before.Shards.Contains(index.ShardId)))
            {
                JudgeMissed(draft, worker.Id, shardId, applied);
            }
        }
    }

    /// <summary>Evaluates that some replicas of a worker make no progress although it sends heartbeats.</summary>
    public static void TakeStandstill(PlacementDraft draft, Worker worker, IEnumerable<ulong> shardIds)
    {
        foreach (var id in shardIds)
        {
            if (draft.FindShard(id) is { } shard)
            {
                JudgeUnlessLast(draft, worker, shard);
            }
        }
    }

    /// <summary>
    /// Whether a complete replica may be cut off from its group, and get a snapshot without vectors when it is back: its worker sends
    /// heartbeats, but the last one named no leader.
    /// </summary>
    public static bool MayBeCutOff(IPlacementState state, Shard shard, Worker worker) =>
        shard.Bootstrapped
        && shard.LeaderViewOf(worker.Id) == 0
        && worker.Healthy
        && shard.IsCompleteOn(worker.Id)
        && FindApplied(state, worker, shard) is not null
        && !GetsVectors(state, shard, worker.Id);

    // A replica may hang before the others go on, so it is judged for as long as it stands still.
    private static void JudgeStandstill(PlacementDraft draft, Worker before, Worker worker)
    {
        if (before.HungShards is { } hung)
        {
            TakeStandstill(draft, worker, hung.Where(StandsStill));
        }

        // A worker that was cut off only from this driver has followed the others. One that was away, or cut off from them, has not.
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is not { } shard)
            {
                continue;
            }

            if (!before.Healthy && FindApplied(draft, worker, shard) is { } applied)
            {
                JudgeMissed(draft, worker.Id, id, applied);
            }
            else if (MayBeCutOff(draft, shard, worker) && StandsStill(id))
            {
                JudgeUnlessLast(draft, worker, shard);
            }
        }

        bool StandsStill(ulong id) => ReplicaIndexes.Find(before.Indexes, id) == ReplicaIndexes.Find(worker.Indexes, id);
    }

    // While no other replica is complete, this one has the most, and requests should fail rather than go to an empty one.
    private static void JudgeUnlessLast(PlacementDraft draft, Worker worker, Shard shard)
    {
        if (FindApplied(draft, worker, shard) is { } applied
            && shard.Replicas.Any(other => other != worker.Id && CopyProof.WasProven(draft, shard, other)))
        {
            JudgeMissed(draft, worker.Id, shard.Id, applied);
        }
    }

    // A process reports no index until something is written. That means 0 if it has had the shard from the beginning, and nothing otherwise.
    // A basic worker never reports one.
    private static ulong? FindApplied(IPlacementState state, Worker worker, Shard shard) =>
        ReplicaIndexes.Find(worker.Indexes, shard.Id) is var applied and > 0 ? applied
        : !worker.IsBasic && shard.BootstrapMembers.Contains(worker.Id) && IsOlderThan(state, worker, shard) ? 0
        : null;

    // A process reports no index of a shard until something is written to it. Until then, the one from before the restart counts.
    private static ImmutableArray<ReplicaIndex> Continue(PlacementDraft draft, Worker worker, ImmutableArray<ReplicaIndex> earlier) =>
    [
        .. earlier.Where(index => index.Applied > 0
            && ReplicaIndexes.Find(worker.Indexes, index.ShardId) == 0
            && draft.FindShard(index.ShardId) is { } shard
            && !CopyProof.MissesTooMuch(draft, shard, worker.Id, index.Applied))
            .Concat(worker.Indexes ?? []).OrderBy(index => index.ShardId),
    ];

    // A new replica is judged when it has caught up (MoveSteps). Until then it may be empty, and another leader may take over sending.
    private static void JudgeCopy(PlacementDraft draft, Shard shard, ulong workerId)
    {
        var isJoining = shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp, TargetId: var target } && target == workerId;
        if (!isJoining
            && !shard.Retiring
            && !shard.IsCompleteOn(workerId)
            && CopyProof.Prove(draft, shard, workerId) is var judged
            && judged != shard)
        {
            draft.Put(judged);
        }
    }

    // A first member that starts after its shard has begun to serve may get a snapshot in place of the first entries.
    private static void JudgeLateStart(PlacementDraft draft, Worker worker, ulong shardId)
    {
        if (draft.FindShard(shardId) is { Bootstrapped: true, Retiring: false } shard
            && shard.BootstrapMembers.Contains(worker.Id)
            && shard.IsCompleteOn(worker.Id)
            && shard.LeaderViewOf(worker.Id) == 0
            && ReplicaIndexes.Find(worker.Indexes, shardId) == 0
            && IsOlderThan(draft, worker, shard)
            && !GetsVectors(draft, shard, worker.Id))
        {
            draft.Put(shard.WithCopy(worker.Id, isComplete: false));
        }
    }

    // A snapshot has what its sender has. If the worker leads by now, any other replica may have sent it one before.
    private static bool GetsVectors(IPlacementState state, Shard shard, ulong workerId) =>
        shard.Replicas.All(id => state.FindWorker(id) is { HasFullSnapshots: true }
            && (id == workerId || (id != shard.LeaderId && workerId != shard.LeaderId) || (shard.IsCompleteOn(id) && !shard.IsMarkedOn(id))));

    // Whether the worker's process has been running since before the shard existed. Raised epochs mean that the state came from
    // elsewhere, so nothing is known.
    private static bool IsOlderThan(IPlacementState state, Worker worker, Shard shard) =>
        shard.Epoch < RaisedState.Step
        && state.FindCollection(shard.Collection) is { } collection
        && worker.RegisteredUnixMs < collection.CreatedUnixMs;

    // A member that missed more entries than the log still had got a snapshot instead, which may contain no vectors.
    private static void JudgeMissed(PlacementDraft draft, ulong workerId, ulong shardId, ulong applied)
    {
        if (draft.FindShard(shardId) is { Retiring: false } shard
            && shard.IsCompleteOn(workerId)
            && CopyProof.MissesTooMuch(draft, shard, workerId, applied)
            && !GetsVectors(draft, shard, workerId))
        {
            var isSender = shard.LeaderId == workerId && shard.Move is { SentVectors: true };
            draft.Put(shard.WithCopy(workerId, isComplete: false) with
            {
                Move = isSender ? shard.Move! with { SentVectors = false } : shard.Move,
            });
        }
    }
}
