using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Advances moves based on what workers report in heartbeats.</summary>
/// <remarks>
/// <para>
/// A move adds its target (the phases Starting, Adding and CatchingUp), and then removes its source (RemovalDue and
/// Removing). If the source is dead, the removal comes first.
/// </para>
/// <para>
/// Shard leaders report their Raft group's members every 15 s. When a worker builds a heartbeat, it reads the member
/// list first and the shard's epoch afterwards, so the list may be older than the epoch. A member list therefore
/// confirms a membership change only if the worker already reported the change's epoch in an earlier heartbeat. A list
/// is ignored if its configuration change id is lower than <see cref="Shard.ConfigChangeId"/>, because such a list may
/// come from a former leader.
/// </para>
/// <para>
/// The driver starts a membership change only while it applies a heartbeat from the shard's leader, and the response to
/// that heartbeat delivers the change. As a result, the state cannot change between the decision and its delivery, and
/// every started change is actually sent. A removal cannot be undone once it has started.
/// </para>
/// </remarks>
internal static class MoveEvidence
{
    /// <summary>
    /// Applies a heartbeat to the worker's moving shards. The caller must first record the heartbeat's shard leaders.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        foreach (var id in worker.MovingShards)
        {
            if (draft.FindShard(id) is { IsMoving: true } shard)
            {
                ApplyReport(draft, shard, worker, ShardReport.Of(heartbeat, id));
            }
        }
    }

    /// <summary>Discards what a worker's previous process reported, because the worker has restarted.</summary>
    public static void ClearEvidence(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.MovingShards)
        {
            if (draft.FindShard(id) is not { Move: { } move } shard)
            {
                continue;
            }

            var noEvidence = new ReplicaEvidence(worker.Id, ShownEpoch: 0, AppliedIndex: 0, RunningSinceUnixMs: 0);
            var clearedMove = move.WithEvidence(noEvidence);
            var wasNewestEpochSentToWorker = move.ServedLeaderId == worker.Id;
            if (wasNewestEpochSentToWorker)
            {
                // Only the worker's previous process got the epoch, so the epoch counts as unsent again.
                clearedMove = clearedMove with { ServedLeaderId = 0 };
            }

            draft.Put(shard with { Move = clearedMove });
        }
    }

    private static void ApplyReport(PlacementDraft draft, Shard shard, Worker worker, ShardReport report)
    {
        // The state and the worker itself must agree that the worker leads.
        var isLeader = shard.LeaderId == worker.Id && draft.GetReplica(shard, worker).ClaimsToLead;
        if (isLeader && report.Membership is { } membership)
        {
            ApplyMembership(draft, shard, worker.Id, membership);
        }

        // Any step may change the shard or end its move, so each of the following steps reads the shard again.
        RecordEvidence(draft, shard.Id, worker.Id, report, isLeader);
        if (report.IsRunning)
        {
            TrackCatchUp(draft, shard.Id, worker.Id);
        }

        Advance(draft, shard.Id, worker.Id, isLeader);
    }

    private static void ApplyMembership(
        PlacementDraft draft, Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        if (!ConfirmsCurrentMembers(shard, leaderId, membership))
        {
            return;
        }

        var move = shard.Move!;
        var confirmed = shard with { ConfigChangeId = membership.ConfigChangeId };
        if (move.Phase == MovePhase.Adding)
        {
            // The leader has confirmed the current members, so the earlier memberships can be discarded.
            MoveSteps.EnterPhase(draft, confirmed with { Move = move with { Earlier = [] } }, MovePhase.CatchingUp);
        }
        else if (move.Phase == MovePhase.Removing && ConfirmsSourceLeft(move, leaderId, membership))
        {
            MoveSteps.ReleaseSource(draft, confirmed);
        }
        else
        {
            draft.Put(confirmed);
        }
    }

    private static bool ConfirmsCurrentMembers(Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        var isOutdated = membership.ConfigChangeId < shard.ConfigChangeId;
        if (isOutdated)
        {
            return false;
        }

        var hasLeaderReportedCurrentEpoch = shard.Move!.GetEvidence(leaderId).ShownEpoch >= shard.Epoch;
        if (!hasLeaderReportedCurrentEpoch)
        {
            return false;
        }

        foreach (var replica in shard.Replicas)
        {
            if (!membership.Members.Contains(replica))
            {
                return false;
            }
        }

        return true;
    }

    // The source cannot confirm its own removal.
    private static bool ConfirmsSourceLeft(ShardMove move, ulong leaderId, ShardMembershipReport membership) =>
        leaderId != move.SourceId && !membership.Members.Contains(move.SourceId);

    private static void RecordEvidence(
        PlacementDraft draft, ulong shardId, ulong workerId, ShardReport report, bool isLeader)
    {
        if (draft.FindShard(shardId) is not { Move: { } move } shard)
        {
            return;
        }

        var evidence = MergeReport(move.GetEvidence(workerId), report, draft.ClockUnixMs);
        var updated = shard with { Move = move.WithEvidence(evidence) };
        if (isLeader)
        {
            updated = PublishEpoch(updated, workerId, report.Progress.ShardEpoch);
        }

        draft.Put(updated);
    }

    private static ReplicaEvidence MergeReport(ReplicaEvidence previous, ShardReport report, long nowUnixMs)
    {
        var merged = previous with { ShownEpoch = Math.Max(previous.ShownEpoch, report.Progress.ShardEpoch) };
        var reportsIndex = report.Progress.AppliedIndex != 0;
        if (reportsIndex)
        {
            merged = merged with { AppliedIndex = report.Progress.AppliedIndex };
        }

        if (!report.IsRunning)
        {
            return merged with { RunningSinceUnixMs = 0 };
        }

        var wasRunning = previous.RunningSinceUnixMs != 0;
        return wasRunning ? merged : merged with { RunningSinceUnixMs = nowUnixMs };
    }

    // Gateways and workers must agree on a shard's epoch, so gateways get the newest epoch that has reached the leader.
    // Shard.Published holds an older membership for gateways. While it is null, they get the current one.
    private static Shard PublishEpoch(Shard shard, ulong leaderId, ulong reportedEpoch)
    {
        var move = shard.Move!;
        var wasNewestEpochSentToLeader = move.ServedLeaderId == leaderId;
        if (!wasNewestEpochSentToLeader)
        {
            // The response to this heartbeat delivers the newest epoch, so gateways can have it at once.
            return shard with { Published = null, Move = move with { ServedLeaderId = leaderId } };
        }

        // A heartbeat without an epoch does not show whether the earlier response arrived.
        if (reportedEpoch == 0)
        {
            return shard;
        }

        if (reportedEpoch < shard.Epoch)
        {
            // The response was lost, so gateways get the epoch that the leader knows.
            return shard with { Published = FindMembership(move, reportedEpoch) };
        }

        return shard with { Published = null };
    }

    // The move's earlier memberships are sorted by epoch. Among the epochs 4 and 6, a search for 5 finds 4. A search
    // for 3 falls back to the oldest, which is also 4.
    private static Membership? FindMembership(ShardMove move, ulong epoch)
    {
        var found = move.Earlier.FirstOrDefault();
        foreach (var earlier in move.Earlier)
        {
            if (earlier.Epoch <= epoch)
            {
                found = earlier;
            }
        }

        return found;
    }

    private static void TrackCatchUp(PlacementDraft draft, ulong shardId, ulong workerId)
    {
        if (draft.FindShard(shardId) is not { Move: { Phase: MovePhase.CatchingUp } move } shard)
        {
            return;
        }

        if (workerId != move.TargetId)
        {
            return;
        }

        // CatchUpGoal is the members' highest index at the target's previous heartbeat.
        var highestMemberIndex = move.GetHighestMemberIndex();
        var hasNewWrites = highestMemberIndex > move.CatchUpGoal;
        var quietSinceUnixMs = hasNewWrites ? draft.ClockUnixMs : move.QuietSinceUnixMs;
        var hasCaughtUp = HasTargetCaughtUp(draft, move, highestMemberIndex, quietSinceUnixMs);

        var moveWithNextGoal = move with { CatchUpGoal = highestMemberIndex, QuietSinceUnixMs = quietSinceUnixMs };
        var updated = shard with { Move = moveWithNextGoal };
        if (hasCaughtUp)
        {
            MoveSteps.CompleteCatchUp(draft, updated);
        }
        else
        {
            draft.Put(updated);
        }
    }

    private static bool HasTargetCaughtUp(
        PlacementDraft draft, ShardMove move, ulong highestMemberIndex, long quietSinceUnixMs)
    {
        var target = move.GetEvidence(move.TargetId);
        var catchingUpSinceUnixMs = Math.Max(move.PhaseSinceUnixMs, target.RunningSinceUnixMs);
        var catchingUpMs = draft.ClockUnixMs - catchingUpSinceUnixMs;
        if (highestMemberIndex == 0)
        {
            // No other member reports an index, so the target gets a fixed time.
            return catchingUpMs >= draft.Settings.CatchUpWaitMs;
        }

        if (target.AppliedIndex == 0)
        {
            // The target reports no index, so it must have had some time to catch up without new writes.
            var quietMs = draft.ClockUnixMs - quietSinceUnixMs;
            return Math.Min(catchingUpMs, quietMs) >= draft.Settings.CatchUpIdleMs;
        }

        return move.HasReachedCatchUpGoal(move.TargetId);
    }

    private static void Advance(PlacementDraft draft, ulong shardId, ulong workerId, bool isLeader)
    {
        if (draft.FindShard(shardId) is not { Move: { } move } shard)
        {
            return;
        }

        if (move.Phase == MovePhase.Starting && MayChangeMembership(draft, shard, isLeader))
        {
            MoveSteps.AddTarget(draft, shard);
        }
        else if (move.Phase == MovePhase.RemovalDue)
        {
            AdvanceDueRemoval(draft, shard, workerId, isLeader);
        }
    }

    private static bool MayChangeMembership(PlacementDraft draft, Shard shard, bool isLeader) =>
        isLeader && MoveObstacle.Find(draft, shard) is null;

    private static void AdvanceDueRemoval(PlacementDraft draft, Shard shard, ulong workerId, bool isLeader)
    {
        var move = shard.Move!;

        // A move removes its source first only if the source was not live when the move began.
        var wasPresumedDead = move.RemovesFirst && workerId == move.SourceId;
        if (wasPresumedDead && draft.IsLive(shard, workerId))
        {
            MoveSteps.End(draft, shard, isCompleted: false, MessageCode.ReplacedWorkerBack.With());
            return;
        }

        var updated = RouteGrace.Update(draft, shard);
        if (MayChangeMembership(draft, updated, isLeader))
        {
            MoveSteps.RemoveSource(draft, updated);
        }
    }
}
