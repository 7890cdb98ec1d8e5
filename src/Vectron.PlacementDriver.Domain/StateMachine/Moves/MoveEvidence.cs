using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Advances moves based on what workers report in heartbeats.</summary>
/// <remarks>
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
            if (draft.FindShard(id) is { Move: { } move } shard)
            {
                draft.Put(shard with
                {
                    Move = move.WithEvidence(
                        new ReplicaEvidence(worker.Id, ShownEpoch: 0, AppliedIndex: 0, RunningSinceUnixMs: 0)) with
                    {
                        // If the move's newest epoch was sent to the previous process, it counts as unsent again.
                        ServedLeaderId = move.ServedLeaderId == worker.Id ? 0 : move.ServedLeaderId,
                    },
                });
            }
        }
    }

    private static void ApplyReport(PlacementDraft draft, Shard shard, Worker worker, ShardReport report)
    {
        var isLeader = shard.LeaderId == worker.Id && draft.GetReplica(shard, worker).ClaimsToLead;
        if (isLeader && report.Membership is { } membership && ConfirmsCurrentMembers(shard, worker.Id, membership))
        {
            ApplyMembership(draft, shard with { ConfigChangeId = membership.ConfigChangeId }, worker.Id, membership);
        }

        RecordEvidence(draft, shard.Id, worker.Id, report, isLeader);
        if (report.IsRunning
            && draft.FindShard(shard.Id) is { Move.Phase: MovePhase.CatchingUp } currentShard
            && currentShard.Move.TargetId == worker.Id)
        {
            EvaluateCatchUp(draft, currentShard, currentShard.Move);
        }

        Advance(draft, shard.Id, worker, isLeader);
    }

    // The leader must have seen the current epoch, and its report must list every replica of that epoch.
    private static bool ConfirmsCurrentMembers(Shard shard, ulong leaderId, ShardMembershipReport membership)
    {
        // ShownEpoch is the highest epoch that the leader has reported.
        if (membership.ConfigChangeId < shard.ConfigChangeId
            || shard.Move!.GetEvidence(leaderId).ShownEpoch < shard.Epoch)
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
                // The leader has confirmed the current members, so the earlier memberships can be discarded.
                MoveSteps.EnterPhase(draft, shard with { Move = move with { Earlier = [] } }, MovePhase.CatchingUp);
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

        // A RunningSinceUnixMs of 0 means that the replica does not run. An index of 0 means that none was reported.
        var previous = move.GetEvidence(workerId);
        var runningSinceUnixMs = previous.RunningSinceUnixMs == 0 ? draft.ClockUnixMs : previous.RunningSinceUnixMs;
        var updated = shard with
        {
            Move = move.WithEvidence(new ReplicaEvidence(
                workerId,
                Math.Max(previous.ShownEpoch, report.Progress.ShardEpoch),
                report.Progress.AppliedIndex == 0 ? previous.AppliedIndex : report.Progress.AppliedIndex,
                report.IsRunning ? runningSinceUnixMs : 0)),
        };
        draft.Put(isLeader ? PublishEpoch(updated, workerId, report.Progress.ShardEpoch) : updated);
    }

    // Publishes the newest epoch to gateways at once, because the response to this heartbeat delivers that epoch to the
    // shard's leader. If the next heartbeat shows that the response was lost, the epoch that the leader knows is
    // published instead. A null Shard.Published means that the newest epoch is published.
    private static Shard PublishEpoch(Shard shard, ulong leaderId, ulong reportedEpoch)
    {
        var move = shard.Move!;
        // ServedLeaderId is the leader to which the newest epoch was already sent.
        if (move.ServedLeaderId != leaderId)
        {
            return shard with { Published = null, Move = move with { ServedLeaderId = leaderId } };
        }

        // A heartbeat without an epoch does not show whether the response arrived.
        if (reportedEpoch == 0)
        {
            return shard;
        }

        return shard with { Published = reportedEpoch >= shard.Epoch ? null : FindMembership(move, reportedEpoch) };
    }

    // Finds the newest earlier membership at or below the epoch. If all are above it, returns the oldest.
    private static Membership? FindMembership(ShardMove move, ulong epoch)
    {
        Membership? found = null;
        foreach (var earlier in move.Earlier)
        {
            if (found is null || earlier.Epoch <= epoch)
            {
                found = earlier;
            }
        }

        return found;
    }

    private static void EvaluateCatchUp(PlacementDraft draft, Shard shard, ShardMove move)
    {
        var targetEvidence = move.GetEvidence(move.TargetId);
        var highestMemberIndex = move.GetHighestMemberIndex();

        // CatchUpGoal is the members' highest index at the target's previous heartbeat. A higher index now means that
        // the shard was written to since then, so its quiet time starts again.
        var quietSinceUnixMs = highestMemberIndex > move.CatchUpGoal ? draft.ClockUnixMs : move.QuietSinceUnixMs;
        var waitedMs = draft.ClockUnixMs - Math.Max(move.PhaseSinceUnixMs, targetEvidence.RunningSinceUnixMs);
        var quietMs = Math.Min(waitedMs, draft.ClockUnixMs - quietSinceUnixMs);

        // An index of 0 means that none was reported. If no other member reports an index, the target gets a fixed
        // time. If only the target reports none, the shard must have had no writes for a while.
        var hasCaughtUp = (highestMemberIndex, targetIndex: targetEvidence.AppliedIndex) switch
        {
            { highestMemberIndex: 0 } => waitedMs >= draft.Settings.CatchUpWaitMs,
            { targetIndex: 0 } => quietMs >= draft.Settings.CatchUpIdleMs,
            _ => move.HasReachedCatchUpGoal(move.TargetId),
        };
        var updated = shard with { Move = move with { CatchUpGoal = highestMemberIndex, QuietSinceUnixMs = quietSinceUnixMs } };
        if (hasCaughtUp)
        {
            MoveSteps.CompleteCatchUp(draft, updated);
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
            // The move was about to remove a dead replica, but that replica is live again.
            MoveSteps.End(draft, shard, isCompleted: false, MessageCode.ReplacedWorkerBack.With());
        }
        else if (isLeader && move.Phase == MovePhase.Starting && MoveObstacle.Find(draft, shard) is null)
        {
            MoveSteps.AddTarget(draft, shard);
        }
        else if (move.Phase == MovePhase.RemovalDue)
        {
            shard = RouteGrace.Update(draft, shard);
            if (isLeader && MoveObstacle.Find(draft, shard) is null)
            {
                MoveSteps.RemoveSource(draft, shard);
            }
        }
    }
}
