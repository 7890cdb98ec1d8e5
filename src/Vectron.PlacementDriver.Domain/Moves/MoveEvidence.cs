using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Advances moves based on what workers report in heartbeats.</summary>
/// <remarks>
/// <para>Leaders report their members every 15 s. A worker collects the member list before the progress data of the
/// same heartbeat, so the list may predate a change that the progress data shows. A member list therefore proves a
/// change only if the worker reported the change's epoch in an earlier heartbeat. A report with an older configuration
/// change id is ignored, because it may come from a deposed leader.</para> <para>A membership change is issued only
/// while a heartbeat from the shard's leader is being applied, because the response to that heartbeat delivers the change. So
/// the state cannot change between deciding and sending, and every issued change is actually sent. An issued removal
/// cannot be undone.</para>
/// </remarks>
internal static class MoveEvidence
{
    /// <summary>
    /// Applies a heartbeat to the worker's moving shards. The leaders in the heartbeat must be recorded first.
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
    public static void Forget(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.MovingShards)
        {
            if (draft.FindShard(id) is { Move: { } move } shard)
            {
                draft.Put(shard with
                {
                    Move = move.With(new ReplicaEvidence(worker.Id, 0, 0, 0)) with
                    {
                        ServedLeaderId = move.ServedLeaderId == worker.Id ? 0 : move.ServedLeaderId,
                    },
                });
            }
        }
    }

    private static void ApplyReport(PlacementDraft draft, Shard shard, Worker worker, ShardReport report)
    {
        var isLeader = shard.LeaderId == worker.Id && shard.LeaderViewOf(worker.Id) == worker.Id;
        if (isLeader && report.Membership is { } membership && ConfirmsCurrentMembers(shard, worker.Id, membership))
        {
            ApplyMembership(draft, shard with { ConfigChangeId = membership.ConfigChangeId }, worker.Id, membership);
        }

        RecordEvidence(draft, shard.Id, worker.Id, report, isLeader);
        if (report.Runs && draft.FindShard(shard.Id) is { Move.Phase: MovePhase.CatchingUp } joined && joined.Move.TargetId == worker.Id)
        {
            EvaluateCatchUp(draft, joined, joined.Move);
        }

        Advance(draft, shard.Id, worker, isLeader);
    }

    // The leader must have seen the current epoch, and its report must list every replica of that epoch.
    private static bool ConfirmsCurrentMembers(Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        if (membership.ConfigChangeId < shard.ConfigChangeId
            || shard.Move!.EvidenceOf(leaderId).ShownEpoch < shard.Epoch)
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

    private static void ApplyMembership(
        PlacementDraft draft, Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        var move = shard.Move!;
        switch (move.Phase)
        {
            case MovePhase.Adding:
                MoveSteps.Enter(draft, shard with { Move = move with { Earlier = [] } }, MovePhase.CatchingUp);
                break;
            case MovePhase.Removing when leaderId != move.SourceId && !membership.Members.Contains(move.SourceId):
                MoveSteps.ReleaseSource(draft, shard);
                break;
            default:
                draft.Put(shard);
                break;
        }
    }

    private static void RecordEvidence(PlacementDraft draft, ulong shardId, ulong workerId, ShardReport report, bool isLeader)
    {
        if (draft.FindShard(shardId) is not { Move: { } move } shard)
        {
            return;
        }

        var known = move.EvidenceOf(workerId);
        var since = known.RunningSinceUnixMs == 0 ? draft.ClockUnixMs : known.RunningSinceUnixMs;
        var observed = shard with
        {
            Move = move.With(new ReplicaEvidence(
                workerId,
                Math.Max(known.ShownEpoch, report.Progress.ShardEpoch),
                report.Progress.AppliedIndex == 0 ? known.AppliedIndex : report.Progress.AppliedIndex,
                report.Runs ? since : 0)),
        };
        draft.Put(isLeader ? PublishEpoch(observed, workerId, report.Progress.ShardEpoch) : observed);
    }

    // Publish the newest epoch at once, because the response to this heartbeat delivers the epoch to the leader. If the
    // next heartbeat shows that the response was lost, fall back to the epoch that the leader knows.
    private static Shard PublishEpoch(Shard shard, ulong leaderId, ulong reportedEpoch)
    {
        var move = shard.Move!;
        if (move.ServedLeaderId != leaderId)
        {
            return shard with { Published = null, Move = move with { ServedLeaderId = leaderId } };
        }

        return reportedEpoch == 0
            ? shard
            : shard with { Published = reportedEpoch >= shard.Epoch ? null : FindMembership(move, reportedEpoch) };
    }

    private static Membership? FindMembership(ShardMove move, ulong epoch)
    {
        Membership? found = null;
        foreach (var earlier in move.Earlier)
        {
            found = found is null || earlier.Epoch <= epoch ? earlier : found;
        }

        return found;
    }

    private static void EvaluateCatchUp(PlacementDraft draft, Shard shard, ShardMove move)
    {
        var target = move.EvidenceOf(move.TargetId);
        var highest = move.HighestMemberIndex();
        var quietSince = highest > move.CatchUpGoal ? draft.ClockUnixMs : move.QuietSinceUnixMs;
        var waitedMs = draft.ClockUnixMs - Math.Max(move.PhaseSinceUnixMs, target.RunningSinceUnixMs);
        var quietMs = Math.Min(waitedMs, draft.ClockUnixMs - quietSince);
        var hasCaughtUp = highest == 0
            ? waitedMs >= draft.Settings.CatchUpWaitMs
            : target.AppliedIndex > 0
                ? move.HasReachedGoal(move.TargetId)
                : quietMs >= draft.Settings.CatchUpIdleMs;
        var updated = shard with { Move = move with { CatchUpGoal = highest, QuietSinceUnixMs = quietSince } };
        if (hasCaughtUp)
        {
            MoveSteps.CaughtUp(draft, updated);
        }
        else
        {
            draft.Put(updated);
        }
    }

    private static void Advance(PlacementDraft draft, ulong shardId, Worker worker, bool isLeader)
    {
        if (draft.FindShard(shardId) is not { Move: { } move } shard)
        {
            return;
        }

        if (move is { Phase: MovePhase.RemovalDue, RemovesFirst: true }
            && move.SourceId == worker.Id
            && draft.IsLive(shard, worker.Id))
        {
            MoveSteps.End(draft, shard, completed: false, MessageCode.ReplacedWorkerBack.With());
        }
        else if (isLeader && move.Phase == MovePhase.Starting && MoveObstacle.Find(draft, shard) is null)
        {
            MoveSteps.Add(draft, shard);
        }
        else if (isLeader && move.Phase == MovePhase.RemovalDue && MoveObstacle.Find(draft, shard) is null)
        {
            MoveSteps.Remove(draft, shard);
        }
    }
}
