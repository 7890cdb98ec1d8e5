using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Advances moves based on what workers report in heartbeats.</summary>
/// <remarks>
/// A move adds its target (the phases Starting, Adding and CatchingUp), and then removes its source (RemovalDue and
/// Removing). If the source is dead, the removal comes first.
/// </remarks>
internal static class MoveEvidence
{
    /// <summary>
    /// Applies a heartbeat to the worker's moving shards. The caller must first record the heartbeat's shard leaders.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        DiskRelief.ApplyHeartbeat(draft, worker.Id);
        var takesStepsLast = draft.FeatureLevel >= Level13.CopyLimits;
        var steps = new List<(Shard Shard, bool IsLeader)>();
        foreach (var id in worker.MovingShards)
        {
            if (draft.FindShard(id) is not { IsMoving: true } shard)
            {
                continue;
            }

            // The state and the worker itself must agree that the worker leads.
            var isLeader = shard.LeaderId == worker.Id && draft.GetReplica(shard, worker).ClaimsToLead;
            ApplyReport(draft, shard, worker, ShardReport.Of(heartbeat, id), isLeader);
            if (takesStepsLast)
            {
                steps.Add((shard, isLeader));
            }
            else
            {
                TakeDueStep(draft, id, worker.Id, isLeader);
            }
        }

        // The reports have freed their slots by now. Repairs get those first, and then the oldest moves.
        var mostUrgentFirst = steps
            .OrderByDescending(step => MoveCounts.IsRepair(step.Shard.Move!.Kind))
            .ThenBy(step => step.Shard.Move!.StartedUnixMs);
        foreach (var (shard, isLeader) in mostUrgentFirst)
        {
            TakeDueStep(draft, shard.Id, worker.Id, isLeader);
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
            if (move.WasNewestEpochSentTo(worker.Id))
            {
                // Only the worker's previous process got the epoch, so the epoch counts as unsent again.
                clearedMove = clearedMove with { ServedLeaderId = 0 };
            }

            if (TargetCatchUp.HasGoalForMembers(draft, move))
            {
                // The group may have gone on since the goal was set.
                clearedMove = clearedMove with { CatchUpGoal = 0 };
            }

            draft.Put(shard with { Move = clearedMove });
        }
    }

    /// <summary>Returns a shard's move, if any, as it must be stored together with a new leader.</summary>
    /// <remarks>
    /// <see cref="ShardMove.SentVectors"/> says that every snapshot for the target has included the vectors. A new
    /// leader may send another snapshot, so the flag stays true only if that leader can send all vectors too.
    /// </remarks>
    public static ShardMove? GetMoveUnderNewLeader(PlacementDraft draft, Shard shard, ulong newLeaderId)
    {
        if (shard.Move is not { SentVectors: true } move)
        {
            return shard.Move;
        }

        // A target that becomes the leader has caught up, and needs no further snapshot.
        if (move.TargetId == newLeaderId)
        {
            return move;
        }

        // A repair's copy need not have a reason against it: it may only differ from the others.
        var isDamaged = shard.Repair?.WorkerId == newLeaderId;
        return move with { SentVectors = !isDamaged && CopyProof.CanSendAllVectors(draft, shard, newLeaderId) };
    }

    private static void ApplyReport(PlacementDraft draft, Shard shard, Worker worker, ShardReport report, bool isLeader)
    {
        if (isLeader && report.Membership is { } membership)
        {
            // This must precede RecordEvidence, because it relies on the epoch from the leader's earlier heartbeats.
            MembershipConfirmation.Apply(draft, shard, worker.Id, membership);
        }

        // Any step may change the shard or end its move, so each of the following steps reads the shard again.
        RecordEvidence(draft, shard.Id, worker.Id, report, isLeader);
        if (report.IsRunning)
        {
            TargetCatchUp.NoteEndOfCopy(draft, shard.Id, worker.Id);
            TargetCatchUp.Track(draft, shard.Id, worker.Id);
            TargetCatchUp.SetGoalForMembers(draft, shard.Id);
        }
    }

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
            updated = EpochPublication.AfterLeaderHeartbeat(updated, workerId, report.Progress.ShardEpoch);
        }

        draft.Put(updated);
    }

    private static ReplicaEvidence MergeReport(ReplicaEvidence previous, ShardReport report, long nowUnixMs)
    {
        var highestEpoch = Math.Max(previous.ShownEpoch, report.Progress.ShardEpoch);
        var merged = previous with { ShownEpoch = highestEpoch };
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

    private static void TakeDueStep(PlacementDraft draft, ulong shardId, ulong workerId, bool isLeader)
    {
        if (draft.FindShard(shardId) is not { Move: { } move } shard)
        {
            return;
        }

        switch (move.Phase)
        {
            // The answer to this heartbeat would make the target erase its old copy, so this cannot wait for a review.
            case MovePhase.Starting when ReturnRule.FindObstacleToStart(draft, shard, move) is { } obstacle:
                MoveSteps.Cancel(draft, shard, obstacle, barsTarget: false);
                break;
            case MovePhase.Starting when MayChangeMembership(draft, shard, isLeader):
                MoveSteps.AddTarget(draft, shard);
                break;
            case MovePhase.RemovalDue when IsDeadSourceBack(draft, shard, move, workerId):
                MoveSteps.End(draft, shard, isCompleted: false, MessageCode.ReplacedWorkerBack.With());
                break;
            case MovePhase.RemovalDue:
                AdvanceDueRemoval(draft, shard, isLeader);
                break;
            default:
                break;
        }
    }

    // A change starts only at a heartbeat of the shard's leader, because the response to that heartbeat delivers it.
    // So the state cannot change between the decision and its delivery.
    private static bool MayChangeMembership(PlacementDraft draft, Shard shard, bool isLeader) =>
        isLeader && MoveObstacle.Find(draft, shard) is null;

    // A move that removes first assumes that its source is dead.
    private static bool IsDeadSourceBack(PlacementDraft draft, Shard shard, ShardMove move, ulong reporterId) =>
        move.RemovesFirst && reporterId == move.SourceId && !draft.GetReplica(shard, reporterId).IsAbsent;

    private static void AdvanceDueRemoval(PlacementDraft draft, Shard shard, bool isLeader)
    {
        var updated = RouteGrace.UpdateAndPut(draft, shard);
        if (MayChangeMembership(draft, updated, isLeader))
        {
            MoveSteps.RemoveSource(draft, updated);
        }
    }
}
