using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>Detects heartbeats which show that this state is outdated.</summary>
/// <remarks>
/// Only the driver assigns ids and raises epochs. If a worker reports a worker id, shard id or shard epoch that this
/// state has not reached, the worker must have received that value from a newer state. The driver has therefore lost
/// changes, most likely because it was restored from a backup. The members that a shard's leader lists count as
/// evidence, but the leader id that a replica reports does not.
/// </remarks>
internal static class FreezeEvidence
{
    // Larger values are treated as errors, not as evidence, because no real cluster reaches them. Ids are sent as 32
    // bits, and ending a freeze adds a margin to the highest id seen, so a huge id could make the freeze impossible to
    // end.
    private const ulong HighestId = int.MaxValue;
    private const ulong HighestEpoch = long.MaxValue;

    /// <summary>Checks a heartbeat, and freezes the cluster if it shows a newer state.</summary>
    /// <remarks>
    /// A single worker may be wrong, or belong to another cluster. So from <see cref="FeatureLevels.ConfirmedFreezes"/>
    /// on, a second worker must also show a newer state, unless there is only one worker. Heartbeats from unregistered
    /// ids are ignored.
    /// </remarks>
    /// <returns>
    /// Whether the sender must get an empty list because it shows a newer state; always false below
    /// <see cref="FeatureLevels.ConfirmedFreezes"/>.
    /// </returns>
    public static bool Evaluate(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var needsConfirmation = draft.FeatureLevel >= FeatureLevels.ConfirmedFreezes;
        if (needsConfirmation && !IsKnown(draft, heartbeat.WorkerId))
        {
            draft.ReserveUnregisteredId(heartbeat.WorkerId);
            if (draft.Incoming is null)
            {
                return false;
            }

            // A restore is in progress, so continue: the sender may be one of the workers in the backup.
        }

        var workerId = UnassignedIdOrZero(heartbeat.WorkerId, draft.NextWorkerId);
        ulong shardId = 0;
        ulong epoch = 0;
        foreach (var id in heartbeat.RunningShards)
        {
            shardId = Math.Max(shardId, UnknownShardIdOrZero(draft, id));
        }

        foreach (var report in heartbeat.Leaders)
        {
            shardId = Math.Max(shardId, UnknownShardIdOrZero(draft, report.ShardId));
        }

        foreach (var report in heartbeat.Memberships)
        {
            shardId = Math.Max(shardId, UnknownShardIdOrZero(draft, report.ShardId));
            foreach (var member in report.Members)
            {
                workerId = Math.Max(workerId, UnassignedIdOrZero(member, draft.NextWorkerId));
            }
        }

        foreach (var report in heartbeat.Progress)
        {
            shardId = Math.Max(shardId, UnknownShardIdOrZero(draft, report.ShardId));
            if (report.ShardEpoch <= HighestEpoch && draft.FindShard(report.ShardId) is { } shard && report.ShardEpoch > shard.Epoch)
            {
                epoch = Math.Max(epoch, report.ShardEpoch);
            }
        }

        var showsNewerState = (workerId | shardId | epoch) != 0;
        if (showsNewerState && (!needsConfirmation || IsConfirmed(draft, heartbeat.WorkerId)))
        {
            Freeze(draft, heartbeat.WorkerId, workerId, shardId, epoch);
        }

        if (draft.Freeze is not null)
        {
            ReportedMembers.Record(draft, heartbeat);
        }

        return needsConfirmation && showsNewerState;
    }

    private static bool IsKnown(PlacementDraft draft, ulong workerId) =>
        draft.FindWorker(workerId) is { IsRetired: false } || draft.FindAbsent(workerId) is { Removed: false };

    private static bool IsConfirmed(PlacementDraft draft, ulong sender)
    {
        if (draft.Freeze is not null)
        {
            return true;
        }

        var isOnlyWorker = true;
        foreach (var worker in draft.AllWorkers)
        {
            if (worker.Id == sender || worker.IsRetired)
            {
                continue;
            }

            if (worker.ShowsLaterState == true)
            {
                return true;
            }

            isOnlyWorker = false;
        }

        return isOnlyWorker;
    }

    // The message includes the Raft address, because a worker's credentials are tied to that address.
    private static CodedMessage WithSender(PlacementDraft draft, ulong sender, CodedMessage evidence) =>
        draft.FeatureLevel >= FeatureLevels.ConfirmedFreezes && draft.FindWorker(sender) is { } worker
            ? MessageCode.LaterStateSeenAt.With(evidence, sender, worker.RaftAddress)
            : evidence;

    private static ulong UnassignedIdOrZero(ulong id, ulong next) => id >= next && id <= HighestId ? id : 0;

    // Shard ids that a restore skipped count as evidence only during a freeze. Afterwards, a worker that runs such a
    // shard gets an empty list, and the other workers are unaffected.
    private static ulong UnknownShardIdOrZero(PlacementDraft draft, ulong id) =>
        draft.Freeze is not null && draft.FindShard(id) is null && IdRange.Contains(draft.SkippedShardIds, id)
            ? id
            : UnassignedIdOrZero(id, draft.NextShardId);

    private static void Freeze(PlacementDraft draft, ulong sender, ulong workerId, ulong shardId, ulong epoch)
    {
        var before = draft.Freeze;
        var freeze = before ?? new ClusterFreeze
        {
            SinceUnixMs = draft.ClockUnixMs,
            Reason = draft.Keep(WithSender(
                draft,
                sender,
                workerId != 0 ? MessageCode.LaterWorkerSeen.With(sender, workerId)
                : shardId != 0 ? MessageCode.LaterShardSeen.With(sender, shardId)
                : MessageCode.LaterShardEpochSeen.With(sender, epoch))),
        };
        var updated = freeze with
        {
            SeenWorkerId = Math.Max(freeze.SeenWorkerId, workerId),
            SeenShardId = Math.Max(freeze.SeenShardId, shardId),
            SeenShardEpoch = Math.Max(freeze.SeenShardEpoch, epoch),
        };
        if (before is null)
        {
            draft.Note(HistorySubject.Cluster, MessageCode.ClusterFrozen.With(updated.Reason));
        }

        draft.SetFreeze(updated);
    }
}
