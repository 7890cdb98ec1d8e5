using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>Advances splits and merges based on what workers report in heartbeats.</summary>
/// <remarks>
/// A reshape has two phases, Copying and Sealing. Each ends when the leaders of all successors have reported that they
/// are ready.
/// </remarks>
internal static class ReshapeEvidence
{
    /// <summary>Evaluates a heartbeat. Returns immediately if no split or merge is in progress.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        if (draft.Reshapes.IsEmpty)
        {
            return;
        }

        foreach (var reshape in draft.Reshapes.Values)
        {
            PublishSealedEpoch(draft, reshape, worker, heartbeat);
            ApplyReports(draft, reshape, worker, reports: heartbeat.Origins);
        }
    }

    // Sealing gives an origin a new epoch. Gateways get that epoch only once the origin's leader has reported it.
    private static void PublishSealedEpoch(
        PlacementDraft draft, ShardReshape reshape, Worker worker, RecordHeartbeat heartbeat)
    {
        foreach (var id in reshape.Origins)
        {
            if (draft.FindShard(id) is not { } origin)
            {
                continue;
            }

            if (origin.HasUnpublishedEpoch && origin.LeaderId == worker.Id && ReportsCurrentEpoch(heartbeat, origin))
            {
                draft.Put(origin with { Published = Shard.PublishCurrent });
            }
        }
    }

    private static bool ReportsCurrentEpoch(RecordHeartbeat heartbeat, Shard shard) =>
        heartbeat.Progress.Any(report => report.ShardId == shard.Id && report.ShardEpoch >= shard.Epoch);

    private static void ApplyReports(
        PlacementDraft draft, ShardReshape reshape, Worker worker, ImmutableArray<OriginReport> reports)
    {
        var readyIds = FindReadySuccessors(draft, reshape, worker, reports);
        var updated = readyIds == reshape.Ready ? reshape : reshape with { Ready = readyIds };
        if (reshape.Phase == ReshapePhase.Copying)
        {
            updated = SealReadiness.AfterHeartbeat(draft, updated, worker.Id);
        }

        // If all were ready before, the phase waits for a backup, for replicas or for counts.
        var hasChanged = !ReferenceEquals(updated, reshape);
        var areAllReady = readyIds.Length >= reshape.Successors.Length;
        if (!hasChanged && !areAllReady)
        {
            return;
        }

        if (HasOriginWithMarkedCopy(draft, reshape))
        {
            // The successors may have copied from the marked copy. The next ReviewReshapes command aborts the reshape.
            return;
        }

        if (hasChanged)
        {
            draft.Put(updated);
        }

        if (areAllReady)
        {
            EndPhase(draft, updated);
        }
    }

    // Returns the successors that are still ready, followed by those that this worker's reports show to be ready.
    private static ImmutableArray<ulong> FindReadySuccessors(
        PlacementDraft draft, ShardReshape reshape, Worker worker, ImmutableArray<OriginReport> reports)
    {
        var readyIds = reshape.Ready;
        var canFallBehind = draft.FeatureLevel >= Level14.ShortSeals && reshape.Phase == ReshapePhase.Copying;
        foreach (var successorId in reshape.Successors.Where(id => IsLedBy(draft, id, worker)))
        {
            var isReady = reshape.Origins.All(id => IsReadyForOrigin(draft, reshape.Phase, reports, successorId, id));
            if (isReady && !readyIds.Contains(successorId))
            {
                readyIds = readyIds.Add(successorId);
            }
            else if (!isReady && canFallBehind)
            {
                readyIds = readyIds.Remove(successorId);
            }
        }

        return readyIds;
    }

    // The state and the worker itself must agree that the worker leads.
    private static bool IsLedBy(PlacementDraft draft, ulong shardId, Worker worker) =>
        draft.FindShard(shardId) is { } shard
        && shard.LeaderId == worker.Id
        && draft.GetReplica(shard, worker).ClaimsToLead;

    private static bool IsReadyForOrigin(
        PlacementDraft draft,
        ReshapePhase phase,
        ImmutableArray<OriginReport> reports,
        ulong successorId,
        ulong originId)
    {
        foreach (var report in reports)
        {
            if (report.ShardId == successorId && report.OriginId == originId)
            {
                // A successor "follows" an origin once it has caught up and keeps copying new writes.
                return phase == ReshapePhase.Copying ? report.IsFollowing : NamesCurrentSeal(draft, report);
            }
        }

        return false;
    }

    // The epoch of an earlier seal does not count, because the origin may have accepted writes since then.
    private static bool NamesCurrentSeal(PlacementDraft draft, OriginReport report) =>
        draft.FindShard(report.OriginId) is { Sealed: true } origin && report.SealedEpoch == origin.Epoch;

    private static bool HasOriginWithMarkedCopy(PlacementDraft draft, ShardReshape reshape)
    {
        foreach (var id in reshape.Origins)
        {
            var hasMarkedCopy = draft.FindShard(id) is { } origin && origin.FindMarkedReplica() != 0;
            if (hasMarkedCopy)
            {
                return true;
            }
        }

        return false;
    }

    private static void EndPhase(PlacementDraft draft, ShardReshape reshape)
    {
        if (reshape.Phase == ReshapePhase.Copying)
        {
            if (SealReadiness.FindObstacle(draft, reshape) is null)
            {
                ReshapeSteps.Seal(draft, reshape);
            }

            return;
        }

        var obstacle = SealedCounts.FindMismatch(draft, reshape) ?? ReshapeReview.FindLostCondition(draft, reshape);
        if (obstacle is null)
        {
            ReshapeSteps.Complete(draft, reshape);
            return;
        }

        // Calls wait while the origins are sealed, so the review must soon call the reshape off.
        var deadlineUnixMs = draft.ClockUnixMs + SealedCounts.PatienceMs;
        if (deadlineUnixMs < reshape.DeadlineUnixMs)
        {
            draft.Put(reshape with { DeadlineUnixMs = deadlineUnixMs });
        }
    }
}
