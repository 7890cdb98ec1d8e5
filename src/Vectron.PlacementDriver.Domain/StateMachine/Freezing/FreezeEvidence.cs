using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>Detects heartbeats that show that the driver's state is outdated.</summary>
/// <remarks>
/// Only the driver assigns ids and raises epochs. If a worker reports a worker id, shard id or shard epoch that this
/// state has not reached, the worker must have received that value from a newer state. The driver has therefore lost
/// changes, most likely because it was restored from a backup. Member ids in a leader's report count as
/// evidence, but the leader id in a replica's report does not.
/// </remarks>
internal static class FreezeEvidence
{
    // Values above these limits are treated as errors, not as evidence, because no real cluster reaches them. A huge id
    // could also make a freeze impossible to end: ending it adds a margin to the highest id seen, and the result must
    // fit in 32 bits.
    private const ulong MaxPlausibleId = int.MaxValue;
    private const ulong MaxPlausibleEpoch = long.MaxValue;

    /// <summary>Freezes the cluster if a heartbeat shows a state that is newer than the driver's.</summary>
    /// <remarks>
    /// A single worker may be wrong, or belong to another cluster. So at <see cref="FeatureLevels.ConfirmedFreezes"/>
    /// and above, a second worker must also show a newer state, unless there is only one worker. At those levels,
    /// heartbeats from unregistered ids do not count as evidence, except while a backup is being restored.
    /// </remarks>
    /// <returns>
    /// Whether the sender must get an empty assignment list because it shows a newer state; always false below
    /// <see cref="FeatureLevels.ConfirmedFreezes"/>.
    /// </returns>
    public static bool Evaluate(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var needsConfirmation = draft.FeatureLevel >= FeatureLevels.ConfirmedFreezes;
        if (needsConfirmation && !IsKnownWorker(draft, heartbeat.WorkerId))
        {
            draft.ReserveUnregisteredId(heartbeat.WorkerId);
            if (draft.IncomingBackup is null)
            {
                return false;
            }

            // A restore is in progress, so continue: the sender may be one of the workers in the backup.
        }

        // Find the highest worker id, shard id and epoch in the heartbeat that this state has not issued; 0 for none.
        var workerId = GetIdIfNeverIssued(heartbeat.WorkerId, draft.NextWorkerId);
        ulong shardId = 0;
        ulong epoch = 0;
        foreach (var id in heartbeat.RunningShards)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, id));
        }

        foreach (var report in heartbeat.Leaders)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, report.ShardId));
        }

        foreach (var report in heartbeat.Memberships)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, report.ShardId));
            foreach (var member in report.Members)
            {
                workerId = Math.Max(workerId, GetIdIfNeverIssued(member, draft.NextWorkerId));
            }
        }

        foreach (var report in heartbeat.Progress)
        {
            shardId = Math.Max(shardId, GetShardIdIfUnknown(draft, report.ShardId));
            if (report.ShardEpoch <= MaxPlausibleEpoch && draft.FindShard(report.ShardId) is { } shard && report.ShardEpoch > shard.Epoch)
            {
                epoch = Math.Max(epoch, report.ShardEpoch);
            }
        }

        var showsNewerState = workerId != 0 || shardId != 0 || epoch != 0;
        if (showsNewerState && (!needsConfirmation || IsEvidenceConfirmed(draft, heartbeat.WorkerId)))
        {
            Freeze(draft, heartbeat.WorkerId, workerId, shardId, epoch);
        }

        if (draft.Freeze is not null)
        {
            ReportedMembers.Record(draft, heartbeat);
        }

        return needsConfirmation && showsNewerState;
    }

    private static bool IsKnownWorker(PlacementDraft draft, ulong workerId) =>
        draft.FindWorker(workerId) is { IsRetired: false } || draft.FindAbsentWorker(workerId) is { Removed: false };

    private static bool IsEvidenceConfirmed(PlacementDraft draft, ulong senderId)
    {
        if (draft.Freeze is not null)
        {
            return true;
        }

        var isOnlyWorker = true;
        foreach (var worker in draft.AllWorkers)
        {
            if (worker.Id == senderId || worker.IsRetired)
            {
                continue;
            }

            // The evidence is confirmed if another worker has also reported a newer state.
            if (worker.ShowsLaterState == true)
            {
                return true;
            }

            isOnlyWorker = false;
        }

        return isOnlyWorker;
    }

    // The message includes the Raft address, because a worker's credentials are tied to that address.
    private static CodedMessage WithSender(PlacementDraft draft, ulong senderId, CodedMessage evidence) =>
        draft.FeatureLevel >= FeatureLevels.ConfirmedFreezes && draft.FindWorker(senderId) is { } worker
            ? MessageCode.LaterStateSeenAt.With(evidence, senderId, worker.RaftAddress)
            : evidence;

    private static ulong GetIdIfNeverIssued(ulong id, ulong nextId) => id >= nextId && id <= MaxPlausibleId ? id : 0;

    // A restore skips some shard ids. These ids count as evidence only while the cluster is frozen. After the freeze, a
    // worker that runs such a shard gets an empty assignment list, and the other workers are unaffected.
    private static ulong GetShardIdIfUnknown(PlacementDraft draft, ulong id) =>
        draft.Freeze is not null && draft.FindShard(id) is null && IdRange.Contains(draft.SkippedShardIds, id)
            ? id
            : GetIdIfNeverIssued(id, draft.NextShardId);

    // workerId, shardId and epoch are the highest reported values that this state has not issued; 0 for none.
    private static void Freeze(PlacementDraft draft, ulong senderId, ulong workerId, ulong shardId, ulong epoch)
    {
        var existingFreeze = draft.Freeze;
        var freeze = existingFreeze ?? new ClusterFreeze
        {
            SinceUnixMs = draft.ClockUnixMs,
            Reason = draft.ToStoredForm(WithSender(draft, senderId, Describe(senderId, workerId, shardId, epoch))),
        };
        var updated = freeze with
        {
            SeenWorkerId = Math.Max(freeze.SeenWorkerId, workerId),
            SeenShardId = Math.Max(freeze.SeenShardId, shardId),
            SeenShardEpoch = Math.Max(freeze.SeenShardEpoch, epoch),
        };
        if (existingFreeze is null)
        {
            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.ClusterFrozen.With(updated.Reason));
        }

        draft.SetFreeze(updated);
    }

    private static CodedMessage Describe(ulong senderId, ulong workerId, ulong shardId, ulong epoch)
    {
        if (workerId != 0)
        {
            return MessageCode.LaterWorkerSeen.With(senderId, workerId);
        }

        return shardId != 0
            ? MessageCode.LaterShardSeen.With(senderId, shardId)
            : MessageCode.LaterShardEpochSeen.With(senderId, epoch);
    }
}
