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
/// <remarks>
/// A replica that falls far behind gets a Raft snapshot, which may contain no vectors. This class notices the ways of
/// falling behind: the worker restarted or was silent, or the replica was stopped, hung or cut off from its group. It
/// then distrusts the replica, which means that the replica no longer counts as complete.
/// </remarks>
internal static class Level4Evidence
{
    private const long RestartCheckDelayMs = 10_000;

    /// <summary>The indexes that a worker's replicas had applied before it restarted; null if unknown.</summary>
    /// <remarks>
    /// The registration saves them in <see cref="Worker.EarlierIndexes"/>. <see cref="Worker.HasJustRestarted"/> is
    /// then true until <see cref="FinishRestartCheck"/> has compared them with the indexes of the other replicas.
    /// </remarks>
    public static ImmutableArray<ReplicaIndex>? GetIndexesBeforeRestart(PlacementDraft draft, Worker worker)
    {
        // The indexes that a previous restart saved are kept until they have been checked.
        if (worker.EarlierIndexes is { } uncheckedIndexes)
        {
            return uncheckedIndexes;
        }

        if (worker.Indexes is null)
        {
            return null;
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

    // Returns 0 if the replica has applied no write, and null if its index is unknown.
    private static ulong? FindAppliedIndex(IPlacementState state, Worker worker, Shard shard)
    {
        var appliedIndex = ReplicaIndexes.Find(worker.Indexes, shard.Id);
        if (appliedIndex > 0)
        {
            return appliedIndex;
        }

        // Find returns 0 if no index was reported. A worker reports one only after a write, and a basic worker never
        // does. So 0 means "no write" only if the worker has run the shard ever since its creation.
        var wouldHaveReportedWrites = !worker.IsBasic
            && shard.BootstrapMembers.Contains(worker.Id)
            && WasRegisteredBeforeShardCreation(state.GetReplica(shard, worker));
        return wouldHaveReportedWrites ? 0 : null;
    }

    /// <summary>
    /// Whether the worker has been running since before the shard existed. After a restore or import (recognized by
    /// the raised shard epoch) this is unknown, so the result is false.
    /// </summary>
    public static bool WasRegisteredBeforeShardCreation(in Replica replica)
    {
        var wasRestoredOrImported = replica.Shard.Epoch >= EpochBump.Increment;
        if (wasRestoredOrImported || replica.Worker is null)
        {
            return false;
        }

        var collection = replica.State.FindCollection(replica.Shard.Collection);
        return collection is not null && replica.Worker.RegisteredUnixMs < collection.CreatedUnixMs;
    }

    /// <summary>Checks which entries a restarted worker has missed, and forgets its earlier indexes.</summary>
    public static void FinishRestartCheck(PlacementDraft draft, Worker worker)
    {
        var earlierIndexes = worker.EarlierIndexes!.Value;
        foreach (var (shardId, appliedIndex) in earlierIndexes)
        {
            DistrustIfFarBehind(draft, worker.Id, shardId, appliedIndex);
        }

        var indexes = MergeIndexes(draft, worker, earlierIndexes);
        draft.Put(draft.FindWorker(worker.Id)! with { EarlierIndexes = null, Indexes = indexes });
    }

    // A replica is far behind if it has missed more entries than the log retains.
    private static void DistrustIfFarBehind(PlacementDraft draft, ulong workerId, ulong shardId, ulong appliedIndex)
    {
        if (draft.FindShard(shardId) is not { Retiring: false } shard)
        {
            return;
        }

        var replica = draft.GetReplica(shard, workerId);
        if (!replica.IsRecordedAsComplete)
        {
            return;
        }

        if (Level4Guess.MayNeedSnapshot(draft, shard, workerId, appliedIndex) && !ReceivesFullSnapshots(replica))
        {
            // The leader sends its copy to a move's target, so the target may now lack vectors too.
            var isSender = shard.LeaderId == workerId && shard.Move is { SentVectors: true };
            var move = isSender ? shard.Move! with { SentVectors = false } : shard.Move;
            draft.Put(shard.WithGuess(draft, workerId, isComplete: false) with { Move = move });
        }
    }

    private static bool ReceivesFullSnapshots(in Replica replica) =>
        CopyProof.ReceivesFullSnapshots(replica, hasAllVectors: sender => sender.IsRecordedAsComplete);

    // A restarted worker reports no index for a shard until the next write. Until then, keep the index from before the
    // restart, unless the replica was so far behind that a snapshot has probably replaced its data.
    private static ImmutableArray<ReplicaIndex> MergeIndexes(
        PlacementDraft draft, Worker worker, ImmutableArray<ReplicaIndex> earlierIndexes)
    {
        var kept = earlierIndexes.Where(index => ShouldKeepEarlierIndex(draft, worker, index));
        var reported = worker.Indexes ?? [];
        return [.. kept.Concat(reported).OrderBy(index => index.ShardId)];
    }

    private static bool ShouldKeepEarlierIndex(PlacementDraft draft, Worker worker, ReplicaIndex earlier)
    {
        var isOnlyKnownIndex = earlier.Applied > 0 && ReplicaIndexes.Find(worker.Indexes, earlier.ShardId) == 0;
        if (!isOnlyKnownIndex)
        {
            return false;
        }

        var shard = draft.FindShard(earlier.ShardId);
        return shard is not null && !Level4Guess.MayNeedSnapshot(draft, shard, worker.Id, earlier.Applied);
    }

    /// <summary>
    /// Handles a worker that has restarted with support for full snapshots. Its previous process may have sent or
    /// received snapshots without vectors. So before the new capability takes effect, this method checks whether the
    /// recently restarted replicas of the worker's shards still count as complete.
    /// </summary>
    public static void HandleGainOfFullSnapshots(PlacementDraft draft, Worker upgrading)
    {
        foreach (var restarted in draft.AllWorkers.Where(worker => worker.HasJustRestarted).ToArray())
        {
            var earlierIndexes = restarted.EarlierIndexes!.Value;
            var indexesOfSharedShards = earlierIndexes.Where(index => upgrading.Shards.Contains(index.ShardId));
            foreach (var (shardId, appliedIndex) in indexesOfSharedShards)
            {
                DistrustIfFarBehind(draft, restarted.Id, shardId, appliedIndex);
            }
        }
    }

    /// <summary>Re-evaluates which of a worker's replicas are complete.</summary>
    /// <param name="draft">The state, which must already contain the heartbeat's data.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    /// <param name="runningShardIds">The shards that the worker reports as running.</param>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker before, ImmutableArray<ulong> runningShardIds)
    {
        if (draft.FeatureLevel < FeatureLevels.CompleteCopies)
        {
            return;
        }

        // "before" shows whether a replica was away. "after" includes this heartbeat, so it shows the progress since.
        var after = draft.FindWorker(before.Id);
        if (after is null || IsSettled(draft, before, after, runningShardIds))
        {
            return;
        }

        RevokeOutdatedProofs(draft, before, after);

        // Heartbeats come every 5 s, so the delay gives the other members of the worker's shards time to report.
        var uptimeMs = draft.ClockUnixMs - after.RegisteredUnixMs;
        if (after.HasJustRestarted && uptimeMs >= RestartCheckDelayMs)
        {
            FinishRestartCheck(draft, after);
        }

        CheckPreviouslyStoppedReplicas(draft, before);
        CheckHungReplicas(draft, before, after);
        CheckSilentOrCutOffReplicas(draft, before, after);
        foreach (var stopped in after.StoppedShards)
        {
            DistrustIfStartingLate(draft, after, stopped.ShardId);
        }

        ProveReportedCopies(draft, after, runningShardIds);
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

    // Missing one write while away can cost a replica its proof. It still counts as complete unless it is distrusted.
    private static void RevokeOutdatedProofs(PlacementDraft draft, Worker before, Worker after)
    {
        foreach (var id in after.Shards)
        {
            if (draft.FindShard(id) is { } shard)
            {
                var updated = Level4Proof.RevokeIfWritesWereMissed(draft.GetReplica(shard, before));
                PutIfChanged(draft, shard, updated);
            }
        }
    }

    // A worker with many shards takes a while to start them all. Meanwhile the other replicas keep writing, so a
    // replica that was not running at the previous heartbeat may have missed log entries. Its old index shows how
    // many. An initial member that has never run has no index, and is left to DistrustIfStartingLate.
    private static void CheckPreviouslyStoppedReplicas(PlacementDraft draft, Worker before)
    {
        foreach (var stopped in before.StoppedShards)
        {
            var appliedIndex = ReplicaIndexes.Find(before.Indexes, stopped.ShardId);
            var hasReportedIndex = appliedIndex > 0;
            if (hasReportedIndex)
            {
                DistrustIfFarBehind(draft, before.Id, stopped.ShardId, appliedIndex);
            }
        }
    }

    private static void CheckHungReplicas(PlacementDraft draft, Worker before, Worker after)
    {
        // A hung replica does not fall behind until the other replicas accept writes, which may happen later. So keep
        // checking the hung replica for as long as it makes no progress.
        if (before.HungShards is { } hung)
        {
            HandleStalledReplicas(draft, after, hung.Where(id => IsIndexUnchanged(before, after, id)));
        }
    }

    private static bool IsIndexUnchanged(Worker before, Worker after, ulong shardId) =>
        ReplicaIndexes.Find(before.Indexes, shardId) == ReplicaIndexes.Find(after.Indexes, shardId);

    /// <summary>Handles replicas that make no progress although their worker sends heartbeats.</summary>
    public static void HandleStalledReplicas(PlacementDraft draft, Worker worker, IEnumerable<ulong> shardIds)
    {
        foreach (var id in shardIds)
        {
            if (draft.FindShard(id) is { } shard)
            {
                DistrustIfFarBehindUnlessLastCopy(draft, worker, shard);
            }
        }
    }

    // Used for hung and cut-off replicas. A shard's only complete replica keeps that status even if it stalls, because
    // it has the most data. Requests to it may fail, but that is better than empty results from an incomplete replica.
    private static void DistrustIfFarBehindUnlessLastCopy(PlacementDraft draft, Worker worker, Shard shard)
    {
        if (FindAppliedIndex(draft, worker, shard) is { } appliedIndex
            && draft.GetReplicas(shard).Any(other => other.HasDiskAndIsRecordedAsComplete, exceptId: worker.Id))
        {
            DistrustIfFarBehind(draft, worker.Id, shard.Id, appliedIndex);
        }
    }

    private static void CheckSilentOrCutOffReplicas(PlacementDraft draft, Worker before, Worker after)
    {
        var wasSilent = !before.Healthy;
        foreach (var id in after.Shards)
        {
            if (draft.FindShard(id) is not { } shard)
            {
                continue;
            }

            if (wasSilent && FindAppliedIndex(draft, after, shard) is { } appliedIndex)
            {
                // The replica may have kept up during the silence, so it is judged by its new index.
                DistrustIfFarBehind(draft, after.Id, id, appliedIndex);
            }
            else if (MayBeCutOff(draft.GetReplica(shard, after)) && IsIndexUnchanged(before, after, id))
            {
                DistrustIfFarBehindUnlessLastCopy(draft, after, shard);
            }
        }
    }

    /// <summary>
    /// Whether a complete replica may be cut off from its group: its worker sends heartbeats, but the last heartbeat
    /// reported no leader. Such a replica could get a snapshot without vectors when it reconnects.
    /// </summary>
    public static bool MayBeCutOff(in Replica replica)
    {
        var hasLostLeader = replica is { Shard.Bootstrapped: true, LeaderView: 0, Worker.Healthy: true };
        if (!hasLostLeader || !replica.IsRecordedAsComplete)
        {
            return false;
        }

        var isIndexKnown = FindAppliedIndex(replica.State, replica.Worker!, replica.Shard) is not null;
        return isIndexKnown && !ReceivesFullSnapshots(replica);
    }

    // An initial member that starts after its shard is already serving may get a snapshot instead of the first log
    // entries. That snapshot may contain no vectors.
    private static void DistrustIfStartingLate(PlacementDraft draft, Worker worker, ulong shardId)
    {
        if (draft.FindShard(shardId) is not { Bootstrapped: true, Retiring: false } shard)
        {
            return;
        }

        var replica = draft.GetReplica(shard, worker);
        if (replica is not { IsInitialMember: true, IsRecordedAsComplete: true })
        {
            return;
        }

        var hasNeverRun = replica is { LeaderView: 0, AppliedIndex: 0 } && WasRegisteredBeforeShardCreation(replica);
        if (hasNeverRun && !ReceivesFullSnapshots(replica))
        {
            draft.Put(shard.WithGuess(draft, worker.Id, isComplete: false));
        }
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
