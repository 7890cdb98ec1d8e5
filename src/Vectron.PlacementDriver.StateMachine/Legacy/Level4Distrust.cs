using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Below feature level 5, distrusts replicas that may have received a Raft snapshot without vectors. A distrusted
/// replica is recorded as neither complete nor proven.
/// </summary>
/// <remarks>
/// A replica gets a snapshot when it is far behind, which means that it has missed more entries than the log retains.
/// Each way of falling behind has a rule here, except a restart, which <see cref="Level4RestartCheck"/> handles.
/// The parameters <c>before</c> and <c>after</c> are the same worker before and after a heartbeat.
/// </remarks>
internal static class Level4Distrust
{
    /// <summary>Distrusts a replica if the given applied index is far behind those of the other replicas.</summary>
    public static void DistrustIfFarBehind(PlacementDraft draft, ulong workerId, ulong shardId, ulong appliedIndex)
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
            // The leader sends its copy to a move's target. So if the leader is distrusted, the move can no longer
            // claim that its target was sent all vectors.
            var isSender = shard.LeaderId == workerId && shard.Move is { SentVectors: true };
            var move = isSender ? shard.Move! with { SentVectors = false } : shard.Move;
            draft.Put(shard.WithLegacyDistrust(draft, workerId) with { Move = move });
        }
    }

    private static bool ReceivesFullSnapshots(in Replica replica) =>
        CopyProof.ReceivesFullSnapshots(replica, hasAllVectors: sender => sender.IsRecordedAsComplete);

    /// <summary>Distrusts the replicas that were stopped at the previous heartbeat, if they are far behind.</summary>
    /// <remarks>A worker with many shards takes a while to start them all. Meanwhile the others keep writing.</remarks>
    public static void DistrustPreviouslyStopped(PlacementDraft draft, Worker before)
    {
        foreach (var stopped in before.StoppedShards)
        {
            // A replica that has never run has reported no index. DistrustLateStarters deals with it.
            var appliedIndex = ReplicaIndexes.Find(before.Indexes, stopped.ShardId);
            var hasReportedIndex = appliedIndex > 0;
            if (hasReportedIndex)
            {
                DistrustIfFarBehind(draft, before.Id, stopped.ShardId, appliedIndex);
            }
        }
    }

    /// <summary>Distrusts the hung replicas that have still made no progress, if they are far behind by now.</summary>
    /// <remarks>A hung replica falls behind only when the others accept writes, which may happen later.</remarks>
    public static void DistrustStillHung(PlacementDraft draft, Worker before, Worker after)
    {
        if (before.HungShards is { } hungShardIds)
        {
            DistrustHung(draft, after, hungShardIds.Where(id => IsIndexUnchanged(before, after, id)));
        }
    }

    private static bool IsIndexUnchanged(Worker before, Worker after, ulong shardId) =>
        ReplicaIndexes.Find(before.Indexes, shardId) == ReplicaIndexes.Find(after.Indexes, shardId);

    /// <summary>Distrusts the given hung replicas of a worker, if they are far behind.</summary>
    public static void DistrustHung(PlacementDraft draft, Worker worker, IEnumerable<ulong> hungShardIds)
    {
        foreach (var id in hungShardIds)
        {
            if (draft.FindShard(id) is { } shard)
            {
                DistrustIfFarBehindUnlessLastCopy(draft, worker, shard);
            }
        }
    }

    // A shard's only complete replica stays complete even if it is hung or cut off, because it has the most data.
    // Requests to it may fail, but that is better than empty results from another replica.
    private static void DistrustIfFarBehindUnlessLastCopy(PlacementDraft draft, Worker worker, Shard shard)
    {
        if (Level4Progress.FindLastWriteIndex(draft, worker, shard) is { } appliedIndex
            && draft.GetReplicas(shard).Any(other => other.HasDiskAndIsRecordedAsComplete, exceptId: worker.Id))
        {
            DistrustIfFarBehind(draft, worker.Id, shard.Id, appliedIndex);
        }
    }

    /// <summary>
    /// Distrusts the replicas that are far behind because their worker was silent, or because they are cut off from
    /// their group.
    /// </summary>
    public static void DistrustSilentOrCutOff(PlacementDraft draft, Worker before, Worker after)
    {
        var wasSilent = !before.Healthy;
        foreach (var id in after.Shards)
        {
            if (draft.FindShard(id) is not { } shard)
            {
                continue;
            }

            if (wasSilent && Level4Progress.FindLastWriteIndex(draft, after, shard) is { } appliedIndex)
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
    private static bool MayBeCutOff(in Replica replica)
    {
        var hasLostLeader = replica is { Shard.Bootstrapped: true, LeaderView: 0, Worker.Healthy: true };
        if (!hasLostLeader || !replica.IsRecordedAsComplete)
        {
            return false;
        }

        var isIndexKnown = Level4Progress.FindLastWriteIndex(replica.State, replica.Worker!, replica.Shard) is not null;
        return isIndexKnown && !ReceivesFullSnapshots(replica);
    }

    /// <summary>Distrusts the initial members that have not started although their shard is already serving.</summary>
    /// <remarks>Such a replica may get a snapshot instead of the first log entries.</remarks>
    public static void DistrustLateStarters(PlacementDraft draft, Worker after)
    {
        foreach (var stopped in after.StoppedShards)
        {
            DistrustIfStartingLate(draft, after, stopped.ShardId);
        }
    }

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

        var hasNeverRun = replica is { LeaderView: 0, AppliedIndex: 0 }
            && Level4Progress.HasWorkerRunSinceCreation(replica);
        if (hasNeverRun && !ReceivesFullSnapshots(replica))
        {
            draft.Put(shard.WithLegacyDistrust(draft, worker.Id));
        }
    }
}
