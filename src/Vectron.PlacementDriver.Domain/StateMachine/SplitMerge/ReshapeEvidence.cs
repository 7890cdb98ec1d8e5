using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.SplitMerge;

/// <summary>Advances splits and merges based on what workers report in heartbeats.</summary>
/// <remarks>
/// A successor's progress is accepted only from its leader. In the Copying phase, a successor is ready once it
/// follows each origin: it has caught up and keeps copying new writes. In the Sealing phase, it is ready once it
/// reports the epoch at which each origin was last sealed. The epoch of an earlier seal does not count, because the
/// origin may have accepted writes since then.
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
            ApplyReports(draft, reshape, worker, heartbeat.Origins);
        }
    }

    // Sealing gives an origin a new epoch. This method publishes that epoch to gateways once the origin's leader has
    // reported it. Until then, gateways get the older epoch and members from Shard.Published. Clearing that property
    // publishes the current ones.
    private static void PublishSealedEpoch(PlacementDraft draft, ShardReshape reshape, Worker worker, RecordHeartbeat heartbeat)
    {
        foreach (var id in reshape.Origins)
        {
            if (draft.FindShard(id) is { Published: not null } origin
                && origin.LeaderId == worker.Id
                && heartbeat.Progress.Any(report => report.ShardId == id && report.ShardEpoch >= origin.Epoch))
            {
                draft.Put(origin with { Published = null });
            }
        }
    }

    private static void ApplyReports(
        PlacementDraft draft, ShardReshape reshape, Worker worker, ImmutableArray<OriginReport> reports)
    {
        var readyIds = reshape.Ready;
        foreach (var id in reshape.Successors)
        {
            if (readyIds.Contains(id) || draft.FindShard(id) is not { } successor)
            {
                continue;
            }

            var isLeader = successor.LeaderId == worker.Id && draft.GetReplica(successor, worker).ClaimsToLead;
            if (isLeader && reshape.Origins.All(origin => IsPhaseComplete(draft, reshape, reports, id, origin)))
            {
                readyIds = readyIds.Add(id);
            }
        }

        // Do not advance if a scrub found that a replica of an origin lacks vectors, because the successors may have
        // copied from that replica. The next ReviewReshapes command aborts the split or merge.
        var hasNoProgress = readyIds.Length == reshape.Ready.Length;
        if (hasNoProgress
            || reshape.Origins.Any(id => draft.FindShard(id) is { } origin && origin.FindMarkedReplica() != 0))
        {
            return;
        }

        var updated = reshape with { Ready = readyIds };
        draft.Put(updated);
        if (readyIds.Length < reshape.Successors.Length)
        {
            return;
        }

        if (reshape.Phase == ReshapePhase.Copying)
        {
            ReshapeSteps.Seal(draft, updated);
        }
        else
        {
            ReshapeSteps.Complete(draft, updated);
        }
    }

    private static bool IsPhaseComplete(
        PlacementDraft draft, ShardReshape reshape, ImmutableArray<OriginReport> reports, ulong successorId, ulong originId)
    {
        foreach (var report in reports)
        {
            if (report.ShardId == successorId && report.OriginId == originId)
            {
                return reshape.Phase == ReshapePhase.Copying
                    ? report.IsFollowing
                    : draft.FindShard(originId) is { Sealed: true } origin && report.SealedEpoch == origin.Epoch;
            }
        }

        return false;
    }
}
