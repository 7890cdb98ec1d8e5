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
                Reason = draft.Keep(start.Reason),
                LiveAtStart = draft.CountLive(shard),
                StartedUnixMs = draft.ClockUnixMs,
                PhaseSinceUnixMs = draft.ClockUnixMs,
                DeadlineUnixMs = draft.ClockUnixMs + MoveLimits.TimeoutMs(draft, 0),
            },
        });
        if (phase == MovePhase.Starting)
        {
            draft.MarkListChanged(start.TargetId);
        }

        Note(draft, shard, MessageCode.MoveBegun.With(MoveName.Of(shard.Id, draft.FindShard(shard.Id)!.Move!), start.Reason));
    }

    /// <summary>Enters another phase.</summary>
    public static void Enter(PlacementDraft draft, Shard shard, MovePhase phase) =>
        draft.Put(WithPhase(draft, shard, phase));

    /// <summary>Adds the target to the replicas.</summary>
    public static void Add(PlacementDraft draft, Shard shard) => ChangeMembership(draft, shard with
    {
        LeaderViews = shard.LeaderViews.IsEmpty ? [] : shard.LeaderViews.Add(0),
        Move = draft.FeatureLevel < FeatureLevels.CompleteCopies
            ? shard.Move
            : shard.Move! with
            {
                // The target must already support full snapshots: otherwise it could receive an empty snapshot before
                // it is upgraded.
                SentVectors = CopyProof.SendsVectors(draft, shard, shard.LeaderId)
                    && draft.FindWorker(shard.Move.TargetId) is { HasFullSnapshots: true },
            },
    }, shard.Replicas.Add(shard.Move!.TargetId), MovePhase.Adding);

    /// <summary>Removes the source from the replicas. This cannot be undone.</summary>
    public static void Remove(PlacementDraft draft, Shard shard)
    {
        var leaving = shard.Move!.SourceId;
        var position = shard.Replicas.IndexOf(leaving);
        var views = shard.LeaderViews;
        ChangeMembership(draft, shard.WithMark(leaving, isMarked: false) with
        {
            LeaderViews = views.IsEmpty ? [] : views.RemoveAt(position).Add(views[position]),
            CompleteCopies = shard.CompleteCopies?.Remove(leaving),
        }, shard.Replicas.RemoveAt(position), MovePhase.Removing);
    }

    /// <summary>
    /// Continues after the target has caught up: either the source is removed next, or the move is complete.
    /// </summary>
    public static void CaughtUp(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        shard = CopyProof.Prove(draft, shard, move.TargetId);
        if (move.SourceId != 0 && shard.Replicas.Contains(move.SourceId))
        {
            Enter(draft, shard, MovePhase.RemovalDue);
        }
        else
        {
            End(draft, shard, completed: true, MessageCode.NewReplicaCaughtUp.With());
        }
    }

    /// <summary>Removes the shard from the source's list, after the source has left the group.</summary>
    public static void ReleaseSource(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        var withoutSource = RecordFormerHost(draft, shard, move.SourceId, wasMember: true) with
        {
            LeaderViews = shard.LeaderViews.IsEmpty ? [] : shard.LeaderViews.RemoveAt(shard.Replicas.Length),
            Move = move with { Earlier = [] },
        };
        if (!move.RemovesFirst || move.TargetId == 0)
        {
            End(draft, withoutSource, !move.IsRollBack, MessageCode.ReplicaLeft.With());
        }
        else if (MoveTimeouts.FindRefusal(draft, move.TargetId) is { } refusal)
        {
            // The target does not hold the shard yet, so it may have been removed or become search-only in the
            // meantime.
            End(draft, withoutSource, completed: false, MessageCode.ReplicaLeftBut.With(refusal));
        }
        else
        {
            Enter(draft, withoutSource, MovePhase.Starting);
            draft.MarkListChanged(move.TargetId);
        }
    }

    /// <summary>
    /// Ends a move. If the target never became a replica, the shard is removed from the target's list.
    /// </summary>
    public static void End(PlacementDraft draft, Shard shard, bool completed, CodedMessage reason)
    {
        var move = shard.Move!;
        var updated = shard.JoiningId == 0 ? shard : RecordFormerHost(draft, shard, move.TargetId, wasMember: false);
        draft.Put(updated with { Move = null, Published = null });
        RecordStartResult(draft, move, completed);
        var seconds = (draft.ClockUnixMs - move.StartedUnixMs) / 1000;
        var code = completed ? MessageCode.MoveCompleted : MessageCode.MoveGivenUp;
        Note(draft, shard, code.With(MoveName.Of(shard.Id, move), seconds, reason));
    }

    /// <summary>Starts to remove the target, which may already be a member.</summary>
    public static void RollBack(PlacementDraft draft, Shard shard, CodedMessage cause)
    {
        var move = shard.Move!;
        Note(draft, shard, MessageCode.MoveRolledBack.With(MoveName.Of(shard.Id, move), cause));
        Enter(draft, shard with
        {
            CopyFailedUnixMs = CopyRule.HasFailed(draft, shard, move) ? draft.ClockUnixMs : shard.CopyFailedUnixMs,
            Move = move with
            {
                SourceId = move.TargetId,
                TargetId = 0,
                RemovesFirst = false,
                IsRollBack = true,
                Reason = draft.Keep(MessageCode.ReasonRolledBack.With(move.Reason, cause)),
            },
        }, MovePhase.RemovalDue);
    }

    /// <summary>Switches the move to remove a replica that died in the meantime, instead of the live source.</summary>
    public static void RemoveInstead(PlacementDraft draft, Shard shard, ulong deadId, CodedMessage cause)
    {
        Note(draft, shard, MessageCode.MoveChanged.With(MoveName.Of(shard.Id, shard.Move!), cause));
        Enter(draft, shard with
        {
            Move = shard.Move! with
            {
                Kind = MoveKind.Repair,
                SourceId = deadId,
                // The replica that is removed now may be complete, so the usual checks must apply to it.
                IsRollBack = shard.Move.IsRollBack && draft.FeatureLevel < FeatureLevels.CompleteCopies,
                Reason = draft.Keep(MessageCode.ReasonChanged.With(shard.Move.Reason, cause)),
            },
        }, MovePhase.RemovalDue);
    }

    /// <summary>Doubles the time limit after it has expired.</summary>
    public static void Retry(PlacementDraft draft, Shard shard)
    {
        var attempts = shard.Move!.Attempts + 1;
        draft.Put(shard with
        {
            Move = shard.Move with
            {
                Attempts = attempts,
                DeadlineUnixMs = draft.ClockUnixMs + MoveLimits.TimeoutMs(draft, attempts),
            },
        });
    }

    private static Shard WithPhase(PlacementDraft draft, Shard shard, MovePhase phase) => shard with
    {
        Move = shard.Move!.Enter(phase, draft.ClockUnixMs, MoveLimits.TimeoutMs(draft, 0)),
    };

    private static void ChangeMembership(PlacementDraft draft, Shard shard, ImmutableArray<ulong> replicas, MovePhase phase)
    {
        var entered = WithPhase(draft, shard, phase);
        var changed = entered with
        {
            Epoch = shard.Epoch + 1,
            PreferredLeaderId = 0,
            Replicas = replicas,
            Published = null,
            Move = entered.Move! with
            {
                ServedLeaderId = shard.LeaderId,
                Earlier = entered.Move.Earlier.Add(new Membership(shard.Epoch, shard.Replicas)),
            },
        };
        draft.Put(changed);
        draft.MarkListsChanged(changed, instructions: true);
    }

    private static void RecordStartResult(PlacementDraft draft, ShardMove move, bool completed)
    {
        var failed = move.Phase == MovePhase.Starting && move.EvidenceOf(move.TargetId).RunningSinceUnixMs == 0;
        if (draft.FindWorker(move.TargetId) is { } target && (failed || completed))
        {
            draft.Put(target with { StartFailedUnixMs = failed ? draft.ClockUnixMs : 0 });
        }
    }

    private static void Note(PlacementDraft draft, Shard shard, CodedMessage text) =>
        draft.Note(HistorySubject.Move, text, shardId: shard.Id, collection: shard.Collection);

    private static Shard RecordFormerHost(PlacementDraft draft, Shard shard, ulong workerId, bool wasMember)
    {
        draft.MarkListChanged(workerId);
        var address = draft.FindWorker(workerId)?.RaftAddress ?? "";
        // A worker that never starts the shard is retried many times. Keep only the last attempt.
        var others = draft.FeatureLevel >= FeatureLevels.DeduplicatedFormerHosts
            ? shard.FormerHosts.RemoveAll(former => former.WorkerId == workerId && !former.WasMember)
            : shard.FormerHosts;
        return shard with
        {
            FormerHosts = others.Add(new FormerHost(workerId, address, wasMember, draft.ClockUnixMs)),
        };
    }
}
