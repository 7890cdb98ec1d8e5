using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>The state changes of a move. Callers must check that a step is allowed.</summary>
internal static class MoveSteps
{
    /// <summary>Begins a move.</summary>
    public static void Begin(PlacementDraft draft, Shard shard, MoveStart start)
    {
        // A move that only adds a replica has source id 0. A move that only removes a replica has target id 0.
        var removesFirst = start.SourceId != 0 && !draft.IsLive(shard, start.SourceId);
        var phase = removesFirst || start.TargetId == 0 ? MovePhase.RemovalDue : MovePhase.Starting;
        draft.Put(shard with
        {
            Move = new ShardMove
            {
                Kind = start.Kind,
                Phase = phase,
                SourceId = start.SourceId,
                TargetId = start.TargetId,
                RemovesFirst = removesFirst,
                Reason = draft.ToStoredForm(start.Reason),
                LiveAtStart = draft.CountLiveReplicas(shard),
                StartedUnixMs = draft.ClockUnixMs,
                PhaseSinceUnixMs = draft.ClockUnixMs,
                DeadlineUnixMs = draft.ClockUnixMs + MoveLimits.GetPhaseTimeoutMs(draft, attempts: 0),
            },
        });
        if (phase == MovePhase.Starting)
        {
            draft.MarkListChanged(start.TargetId);
        }

        AddHistoryEntry(draft, shard, MessageCode.MoveBegun.With(MoveName.Of(shard.Id, draft.FindShard(shard.Id)!.Move!), start.Reason));
    }

    /// <summary>Enters another phase.</summary>
    public static void EnterPhase(PlacementDraft draft, Shard shard, MovePhase phase) =>
        draft.Put(WithPhase(draft, shard, phase));

    /// <summary>Adds the target to the replicas.</summary>
    public static void AddTarget(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        var updated = ShardLeadership.AddView(shard).WithNewReplica(draft, move.TargetId);
        if (draft.FeatureLevel >= FeatureLevels.CompleteCopies)
        {
            // SentVectors means that the target is certain to receive all vectors. This requires the target to
            // support full snapshots now. A later upgrade is not enough: an empty snapshot could arrive first.
            var getsAllVectors = CopyProof.CanSendAllVectors(draft, shard, shard.LeaderId)
                && draft.FindWorker(move.TargetId) is { HasFullSnapshots: true };
            move = move with { SentVectors = getsAllVectors };
        }

        ChangeMembership(draft, updated with { Move = move }, shard.Replicas.Add(move.TargetId), MovePhase.Adding);
    }

    /// <summary>Removes the source from the replicas. This cannot be undone.</summary>
    public static void RemoveSource(PlacementDraft draft, Shard shard)
    {
        var sourceId = shard.Move!.SourceId;

        // LeaderViews is in the order of Replicas. The view of a leaving member comes last, until ReleaseSource.
        var updated = ShardLeadership.MoveViewToEnd(shard, sourceId).WithoutCopy(sourceId);
        ChangeMembership(draft, updated, shard.Replicas.Remove(sourceId), MovePhase.Removing);
    }

    /// <summary>
    /// Continues after the target has caught up: either the source is removed next, or the move is complete.
    /// </summary>
    public static void CompleteCatchUp(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        shard = CopyProof.Evaluate(draft.GetReplica(shard, move.TargetId));
        if (move.SourceId != 0 && shard.Replicas.Contains(move.SourceId))
        {
            EnterPhase(draft, shard, MovePhase.RemovalDue);
        }
        else
        {
            End(draft, shard, isCompleted: true, MessageCode.NewReplicaCaughtUp.With());
        }
    }

    /// <summary>Removes the shard from the source's assignment list, after the source has left the group.</summary>
    public static void ReleaseSource(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        var withoutSource = RecordFormerHost(draft, ShardLeadership.RemoveLeavingView(shard), move.SourceId, wasMember: true) with
        {
            // Forget the earlier memberships.
            Move = move with { Earlier = [] },
        };
        if (!move.RemovesFirst || move.TargetId == 0)
        {
            End(draft, withoutSource, isCompleted: !move.IsRollBack, MessageCode.ReplicaLeft.With());
        }
        else if (MoveTimeouts.FindTargetRefusal(draft, move.TargetId) is { } refusal)
        {
            // The source has left, but the target can no longer take the replica, so the move ends. For example, the
            // target does not hold the shard yet, so it may have been removed or have become search-only.
            End(draft, withoutSource, isCompleted: false, MessageCode.ReplicaLeftBut.With(refusal));
        }
        else
        {
            EnterPhase(draft, withoutSource, MovePhase.Starting);
            draft.MarkListChanged(move.TargetId);
        }
    }

    /// <summary>
    /// Ends a move. If the target never became a replica, the shard is removed from the target's assignment list.
    /// </summary>
    public static void End(PlacementDraft draft, Shard shard, bool isCompleted, CodedMessage reason)
    {
        var move = shard.Move!;
        var updated = shard.JoiningWorkerId == 0 ? shard : RecordFormerHost(draft, shard, move.TargetId, wasMember: false);

        // Remember where an operator has put a replica, so that balancing does not move it away again.
        var pinsTarget = isCompleted && move.IsByHand && draft.FeatureLevel >= FeatureLevels.PatientPlanning;
        var placedByHand = pinsTarget
            ? [.. shard.Replicas.Where(id => id == move.TargetId || shard.PlacedByHand?.Contains(id) == true)]
            : shard.PlacedByHand;
        draft.Put(updated with { Move = null, Published = null, PlacedByHand = placedByHand });
        RecordStartResult(draft, move, isCompleted);
        var seconds = (draft.ClockUnixMs - move.StartedUnixMs) / 1000;
        var code = isCompleted ? MessageCode.MoveCompleted : MessageCode.MoveGivenUp;
        AddHistoryEntry(draft, shard, code.With(MoveName.Of(shard.Id, move), seconds, reason));
    }

    /// <summary>
    /// Ends a move whose target has not joined the group. The target is not at fault, so no failed start is recorded
    /// against it.
    /// </summary>
    /// <param name="draft">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="reason">Why the move ends.</param>
    /// <param name="barsTarget">
    /// Whether to bar the target from this shard for a while, so that the same move is not planned again at once.
    /// </param>
    public static void Cancel(PlacementDraft draft, Shard shard, CodedMessage reason, bool barsTarget)
    {
        var target = draft.FindWorker(shard.Move!.TargetId);
        End(draft, shard, isCompleted: false, reason);
        if (target is not null)
        {
            // End may have recorded a failed start. Restore the earlier value.
            draft.Put(draft.FindWorker(target.Id)! with { StartFailedUnixMs = target.StartFailedUnixMs });
        }

        if (!barsTarget && draft.FindShard(shard.Id) is { FormerHosts: [.. var earlierHosts, var formerTarget] } ended)
        {
            // End has recorded the target as the last former host. A time of 0 ends the target's cooldown.
            draft.Put(ended with { FormerHosts = earlierHosts.Add(formerTarget with { UnixMs = 0 }) });
        }
    }

    /// <summary>Starts to undo the move by removing the target, which may already have joined the group.</summary>
    public static void RollBack(PlacementDraft draft, Shard shard, CodedMessage cause)
    {
        var move = shard.Move!;
        AddHistoryEntry(draft, shard, MessageCode.MoveRolledBack.With(MoveName.Of(shard.Id, move), cause));
        EnterPhase(draft, shard with
        {
            CopyFailedUnixMs = CopyRule.HasCopyFailed(draft, shard, move) ? draft.ClockUnixMs : shard.CopyFailedUnixMs,
            Move = move with
            {
                SourceId = move.TargetId,
                TargetId = 0,
                RemovesFirst = false,
                IsRollBack = true,
                Reason = draft.ToStoredForm(MessageCode.ReasonRolledBack.With(move.Reason, cause)),
            },
        }, MovePhase.RemovalDue);
    }

    /// <summary>
    /// Changes the move so that it removes a replica that died during the move. The original source is still live, and
    /// keeps its replica.
    /// </summary>
    public static void RemoveDeadReplicaInstead(PlacementDraft draft, Shard shard, ulong deadWorkerId, CodedMessage cause)
    {
        AddHistoryEntry(draft, shard, MessageCode.MoveChanged.With(MoveName.Of(shard.Id, shard.Move!), cause));
        EnterPhase(draft, shard with
        {
            Move = shard.Move! with
            {
                Kind = MoveKind.Repair,
                SourceId = deadWorkerId,
                // From the feature level CompleteCopies on, the move stops being a rollback. A rollback skips the
                // checks that protect complete copies, and the dead replica's copy may be complete.
                IsRollBack = shard.Move.IsRollBack && draft.FeatureLevel < FeatureLevels.CompleteCopies,
                Reason = draft.ToStoredForm(MessageCode.ReasonChanged.With(shard.Move.Reason, cause)),
            },
        }, MovePhase.RemovalDue);
    }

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

    private static Shard WithPhase(PlacementDraft draft, Shard shard, MovePhase phase) => shard with
    {
        Move = shard.Move!.WithPhase(phase, draft.ClockUnixMs, MoveLimits.GetPhaseTimeoutMs(draft, attempts: 0)),
    };

    private static void ChangeMembership(PlacementDraft draft, Shard shard, ImmutableArray<ulong> replicas, MovePhase phase)
    {
        var shardInNewPhase = WithPhase(draft, shard, phase);
        var changed = shardInNewPhase with
        {
            Epoch = shard.Epoch + 1,
            PreferredLeaderId = 0,
            Replicas = replicas,
            Published = null, // Null means that gateways get the new epoch and replicas at once.
            Move = shardInNewPhase.Move! with
            {
                // The driver sends the new epoch to the shard's current leader. Remember that leader. Also remember the
                // old membership, because the leader may still consider it current.
                ServedLeaderId = shard.LeaderId,
                Earlier = shardInNewPhase.Move.Earlier.Add(new Membership(shard.Epoch, shard.Replicas)),
            },
        };
        draft.Put(changed);
        draft.MarkListsChanged(changed, requiresAction: true);
    }

    // Records a failed start against a target that does not run the shard. A completed move clears that record.
    private static void RecordStartResult(PlacementDraft draft, ShardMove move, bool isCompleted)
    {
        var hasFailedToStart = move.Phase == MovePhase.Starting && move.GetEvidence(move.TargetId).RunningSinceUnixMs == 0;
        if (draft.FindWorker(move.TargetId) is { } target && (hasFailedToStart || isCompleted))
        {
            draft.Put(target with { StartFailedUnixMs = hasFailedToStart ? draft.ClockUnixMs : 0 });
        }
    }

    private static void AddHistoryEntry(PlacementDraft draft, Shard shard, CodedMessage text) =>
        draft.AddHistoryEntry(HistorySubject.Move, text, shardId: shard.Id, collection: shard.Collection);

    private static Shard RecordFormerHost(PlacementDraft draft, Shard shard, ulong workerId, bool wasMember)
    {
        draft.MarkListChanged(workerId);
        var address = draft.FindWorker(workerId)?.RaftAddress ?? "";
        // The same worker may fail to start the shard many times. Keep only the entry for its last attempt.
        var retainedHosts = draft.FeatureLevel >= FeatureLevels.DeduplicatedFormerHosts
            ? shard.FormerHosts.RemoveAll(formerHost => formerHost.WorkerId == workerId && !formerHost.WasMember)
            : shard.FormerHosts;
        return shard with
        {
            FormerHosts = retainedHosts.Add(new FormerHost(workerId, address, wasMember, draft.ClockUnixMs)),
        };
    }
}
