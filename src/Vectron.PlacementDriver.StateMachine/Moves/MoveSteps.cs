using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// The state changes of a move. Callers must check that a step is allowed. A move that replaces a live replica runs
/// <see cref="Begin"/>, <see cref="AddTarget"/>, <see cref="CompleteCatchUp"/>, <see cref="RemoveSource"/>,
/// <see cref="ReleaseSource"/> and <see cref="End"/>. If the source is not live, it is removed and released before the
/// target is added.
/// </summary>
internal static class MoveSteps
{
    /// <summary>Begins a move.</summary>
    public static void Begin(PlacementDraft draft, Shard shard, MoveStart start)
    {
        var hasSource = start.SourceId != 0;
        var removesFirst = hasSource && draft.GetReplica(shard, start.SourceId).IsAbsent;
        var onlyRemoves = start.TargetId == 0;

        // In RemovalDue, the move waits until its source may be removed. In Starting, the target starts its replica.
        var phase = removesFirst || onlyRemoves ? MovePhase.RemovalDue : MovePhase.Starting;
        var move = new ShardMove
        {
            Kind = start.Kind,
            Phase = phase,
            SourceId = start.SourceId,
            TargetId = start.TargetId,
            RemovesFirst = removesFirst,
            Reason = draft.ToStoredForm(start.Reason),
            Cause = start.Cause,
            LiveAtStart = draft.CountLiveReplicas(shard),
            StartedUnixMs = draft.ClockUnixMs,
            PhaseSinceUnixMs = draft.ClockUnixMs,
            DeadlineUnixMs = draft.ClockUnixMs + MoveLimits.GetPhaseTimeoutMs(draft, attempts: 0),
        };
        var updated = phase == MovePhase.Starting ? AssignToTarget(draft, shard, start.TargetId) : shard;
        updated = Learners.WithTargetIfSupported(draft, updated, move);
        if (start.Kind == MoveKind.CopyRepair && !RepairConsent.IsRequested(shard))
        {
            updated = updated with { Repair = new CopyRepair(start.SourceId) };
        }

        draft.Put(updated with { Move = move });
        AddHistoryEntry(draft, shard, MessageCode.MoveBegun.With(MoveName.Of(shard.Id, move), start.Reason));
    }

    // Every added member raises the epoch, and so does every restore. So the group has never had this node id.
    private static Shard AssignToTarget(PlacementDraft draft, Shard shard, ulong targetId)
    {
        draft.MarkWorkerListChanged(targetId);
        if (!ReturnRule.GetsOwnNodeId(draft, shard, draft.FindWorker(targetId)))
        {
            return shard;
        }

        var node = new ReplicaNode(NodeId.Create(shard.Epoch, targetId));
        return FormerReplica.Forget(draft, shard, targetId).WithNode(node);
    }

    /// <summary>Adds the target to the replicas.</summary>
    public static void AddTarget(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        var updated = ShardLeadership.AddView(shard);
        if (shard.HasOwnNodeId(move.TargetId))
        {
            // A confirmation, or a buffered heartbeat, may have given the empty replica an index since its start.
            updated = FormerHostLedger.Remove(FormerReplica.Forget(draft, updated, move.TargetId), move.TargetId);
        }

        if (shard.Replicas.Length == shard.ReplicationFactor && draft.FeatureLevel >= Level13.SurplusOfMoves)
        {
            updated = updated with { IsSurplusFromMove = true };
        }

        updated = draft.CopyRules.WithUnprovenCopy(draft, updated, move.TargetId, isNewcomer: true);
        var getsAllVectors = draft.CopyRules.WillGetAllVectors(draft, shard, move.TargetId);
        long? addedUnixMs = draft.FeatureLevel >= Level10.IndexedSnapshots ? draft.ClockUnixMs : null;
        updated = updated with { Move = move with { SentVectors = getsAllVectors, TargetAddedUnixMs = addedUnixMs } };
        ChangeMembership(draft, updated, shard.Replicas.Add(move.TargetId), MovePhase.Adding);
    }

    /// <summary>
    /// Continues after the target has caught up: either the source is removed next, or the move is complete.
    /// </summary>
    public static void CompleteCatchUp(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;

        // Now that the target has caught up, its copy may be proven.
        var updated = draft.CopyRules.ProveIfPossible(draft.GetReplica(shard, move.TargetId));
        var isSourceYetToLeave = move.HasSource && updated.Replicas.Contains(move.SourceId);
        if (isSourceYetToLeave)
        {
            EnterPhase(draft, updated, MovePhase.RemovalDue);
        }
        else
        {
            End(draft, updated, isCompleted: true, MessageCode.NewReplicaCaughtUp.With());
        }
    }

    /// <summary>Removes the source from the replicas, and gives the target its vote. This cannot be undone.</summary>
    public static void RemoveSource(PlacementDraft draft, Shard shard)
    {
        var sourceId = shard.Move!.SourceId;

        // The source keeps its view until ReleaseSource. If B leaves [A, B, C], the views are those of [A, C, B].
        var updated = ShardLeadership.MoveViewToEnd(shard, sourceId);
        updated = updated.WithoutCopy(sourceId);
        if (Learners.IsPromotedBy(shard, shard.Move))
        {
            updated = updated with { LearnerId = null };
        }

        if (RepairMoves.IsUnderWay(shard))
        {
            updated = updated with { RepairedUnixMs = draft.ClockUnixMs };
        }

        ChangeMembership(draft, updated, shard.Replicas.Remove(sourceId), MovePhase.Removing);
    }

    /// <summary>Removes the shard from the source's assignment list, after the source has left the group.</summary>
    public static void ReleaseSource(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        DiskRelief.RecordRelease(draft, shard);
        var updated = Learners.Forget(ShardLeadership.RemoveLeavingView(shard), move.SourceId);
        updated = FormerHostLedger.AddFormerMember(draft, updated, move.SourceId);
        if (move is { IsRollBack: true, SparesTarget: null })
        {
            updated = FormerHostLedger.StartCooldown(draft, updated, move.SourceId);
        }

        // The shard's leader has confirmed the current members, so it can no longer go by an earlier membership.
        updated = updated with { Move = move.WithoutEarlierMemberships() };

        var isTargetYetToStart = move.RemovesFirst && move.HasTarget;
        if (!isTargetYetToStart)
        {
            End(draft, updated, isCompleted: !move.IsRollBack, MessageCode.ReplicaLeft.With());
            return;
        }

        // The target may no longer be able to take the replica, for example because an operator has removed it.
        var refusal = MoveTimeouts.FindTargetRefusal(draft, move.TargetId)
            ?? ReturnRule.FindObstacleToStart(draft, updated, move);
        if (refusal is not null)
        {
            End(draft, updated, isCompleted: false, MessageCode.ReplicaLeftBut.With(refusal));
            return;
        }

        EnterPhase(draft, AssignToTarget(draft, updated, move.TargetId), MovePhase.Starting);
    }

    /// <summary>
    /// Ends a move. If the target is still starting, it is barred from this shard for a while. If it does not even run
    /// the shard, the worker also gets a failed start on its record.
    /// </summary>
    public static void End(PlacementDraft draft, Shard shard, bool isCompleted, CodedMessage reason)
    {
        ClearMove(draft, shard, isCompleted, barsTarget: true);
        RecordStartResult(draft, shard.Move!, isCompleted);
        AddEndToHistory(draft, shard, isCompleted, reason);
    }

    /// <summary>Ends a move whose target has not joined the group, without recording a failed start.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="reason">Why the move ends.</param>
    /// <param name="barsTarget">
    /// Whether a starting target is barred from the shard, so that the same move is not planned again at once.
    /// </param>
    public static void Cancel(PlacementDraft draft, Shard shard, CodedMessage reason, bool barsTarget)
    {
        ClearMove(draft, shard, isCompleted: false, barsTarget);
        AddEndToHistory(draft, shard, isCompleted: false, reason);
    }

    private static void ClearMove(PlacementDraft draft, Shard shard, bool isCompleted, bool barsTarget)
    {
        var move = shard.Move!;
        var updated = shard;
        var hasStartingTarget = shard.JoiningWorkerId != 0;
        if (hasStartingTarget)
        {
            updated = FormerHostLedger.AddFormerTarget(draft, shard, move.TargetId, isBarred: barsTarget);
            updated = Learners.Forget(updated, move.TargetId);
        }

        // Remember where an operator has put a replica, so that balancing does not move it away again.
        var placedByHand = shard.PlacedByHand;
        var isCompletedManualMove = isCompleted && move.IsByHand(draft);
        if (isCompletedManualMove && draft.FeatureLevel >= Level4.PatientPlanning)
        {
            placedByHand = ListReplicasPlacedByHand(shard, newlyPlacedId: move.TargetId);
        }

        draft.Put(updated with { Move = null, Published = Shard.PublishCurrent, PlacedByHand = placedByHand });
    }

    private static ImmutableArray<ulong> ListReplicasPlacedByHand(Shard shard, ulong newlyPlacedId)
    {
        var placedEarlier = shard.PlacedByHand ?? [];
        return [.. shard.Replicas.Where(id => id == newlyPlacedId || placedEarlier.Contains(id))];
    }

    private static void RecordStartResult(PlacementDraft draft, ShardMove move, bool isCompleted)
    {
        if (draft.FindWorker(move.TargetId) is not { } target)
        {
            return;
        }

        var hasFailedToStart = move.Phase == MovePhase.Starting && !move.IsReportedRunningBy(move.TargetId);
        if (hasFailedToStart)
        {
            draft.Put(target with { StartFailedUnixMs = draft.ClockUnixMs });
        }
        else if (isCompleted)
        {
            // A completed move clears any earlier failure.
            draft.Put(target with { StartFailedUnixMs = 0 });
        }
    }

    private static void AddEndToHistory(PlacementDraft draft, Shard shard, bool isCompleted, CodedMessage reason)
    {
        var move = shard.Move!;
        var seconds = (draft.ClockUnixMs - move.StartedUnixMs) / 1000;
        var code = isCompleted ? MessageCode.MoveCompleted : MessageCode.MoveGivenUp;
        AddHistoryEntry(draft, shard, code.With(MoveName.Of(shard.Id, move), seconds, reason));
    }

    /// <summary>Starts to undo the move by removing the target, which may already have joined the group.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="cause">Why the move is undone.</param>
    /// <param name="hasTargetFailed">
    /// Whether the target is to blame. A crash may be a single one, so it only starts the shard's cooldown.
    /// </param>
    public static void RollBack(PlacementDraft draft, Shard shard, CodedMessage cause, bool hasTargetFailed)
    {
        var move = shard.Move!;
        AddHistoryEntry(draft, shard, MessageCode.MoveRolledBack.With(MoveName.Of(shard.Id, move), cause));

        // A copy has failed if the target caught up, but could not be proven. Later plans take that into account.
        var hasCopyFailed = draft.CopyRules.HasCopyFailed(draft, shard, move);
        var copyFailedUnixMs = hasCopyFailed ? draft.ClockUnixMs : shard.CopyFailedUnixMs;

        // A target that can return would otherwise be chosen again and again, although it always fails.
        if (hasTargetFailed && shard.HasOwnNodeId(move.TargetId) && draft.FindWorker(move.TargetId) is { } target)
        {
            draft.Put(target with { StartFailedUnixMs = draft.ClockUnixMs });
        }

        // A repair that makes another damaged copy must not be repeated unasked.
        if (RepairMoves.IsUnderWay(shard) && draft.GetReplica(shard, move.TargetId).IsOutvoted)
        {
            shard = shard with { RepairedUnixMs = draft.ClockUnixMs };
        }

        // The move turns into a plain removal, whose source is the former target.
        var rollBack = move with
        {
            SourceId = move.TargetId,
            TargetId = 0,
            RemovesFirst = false,
            IsRollBack = true,
            Cause = null,
            Reason = draft.ToStoredForm(MessageCode.ReasonRolledBack.With(move.Reason, cause)),
        };
        EnterPhase(draft, shard with { CopyFailedUnixMs = copyFailedUnixMs, Move = rollBack }, MovePhase.RemovalDue);
    }

    /// <summary>
    /// Changes the move so that it removes a replica that died during the move. The original source is still live, and
    /// keeps its replica.
    /// </summary>
    public static void RemoveDeadReplicaInstead(PlacementDraft draft, Shard shard, ulong deadWorkerId, CodedMessage cause)
    {
        var move = shard.Move!;
        AddHistoryEntry(draft, shard, MessageCode.MoveChanged.With(MoveName.Of(shard.Id, move), cause));
        var repair = move with
        {
            Kind = MoveKind.Repair,
            SourceId = deadWorkerId,
            Cause = null,
            Reason = draft.ToStoredForm(MessageCode.ReasonChanged.With(move.Reason, cause)),
        };
        EnterPhase(draft, shard with { Move = draft.CopyRules.WithoutRollBack(repair) }, MovePhase.RemovalDue);
    }

    /// <summary>Enters another phase.</summary>
    public static void EnterPhase(PlacementDraft draft, Shard shard, MovePhase phase) =>
        draft.Put(shard with { Move = GetMoveInPhase(draft, shard, phase) });

    /// <summary>Extends an expired deadline, doubling the timeout.</summary>
    public static void Retry(PlacementDraft draft, Shard shard)
    {
        var attempts = shard.Move!.Attempts + 1;
        draft.Put(shard with
        {
            Move = shard.Move with
            {
                Attempts = attempts,
                DeadlineUnixMs = draft.ClockUnixMs + MoveLimits.GetPhaseTimeoutMs(draft, attempts),
            },
        });
    }

    private static ShardMove GetMoveInPhase(PlacementDraft draft, Shard shard, MovePhase phase) =>
        shard.Move!.AtStartOfPhase(phase, draft.ClockUnixMs, MoveLimits.GetPhaseTimeoutMs(draft, attempts: 0));

    private static void ChangeMembership(PlacementDraft draft, Shard shard, ImmutableArray<ulong> replicas, MovePhase phase)
    {
        var move = GetMoveInPhase(draft, shard, phase);
        move = move with
        {
            // The driver sends the new epoch to this leader.
            ServedLeaderId = shard.LeaderId,

            // Remember the old membership, because the leader may still consider it current.
            Earlier = move.Earlier.Add(new Membership(shard.Epoch, shard.Replicas)),
        };
        var changed = shard with
        {
            Epoch = shard.Epoch + 1,
            PreferredLeaderId = 0,
            Replicas = replicas,
            Published = Shard.PublishCurrent,
            Move = move,
        };
        draft.Put(changed);
        draft.MarkHostListsChanged(changed, requiresAction: true);
    }

    private static void AddHistoryEntry(PlacementDraft draft, Shard shard, CodedMessage text) =>
        draft.AddHistoryEntry(HistorySubject.Move, text, shardId: shard.Id, collection: shard.Collection);
}
