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

    // Stands for "no unknown id or epoch". Every real value is higher.
    private const ulong None = 0;

    /// <summary>Freezes the cluster if a heartbeat shows a state that is newer than the driver's.</summary>
    /// <returns>
    /// Whether the sender must get an empty assignment list because it shows a newer state; always false below
    /// <see cref="FeatureLevels.ConfirmedFreezes"/>.
    /// </returns>
    public static bool FreezeIfOutdated(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        if (draft.FeatureLevel < FeatureLevels.ConfirmedFreezes)
        {
            FreezeOnAnyEvidence(draft, heartbeat);
            return false;
        }

        if (!IsKnownWorker(draft, heartbeat.WorkerId))
        {
            draft.ReserveUnregisteredId(heartbeat.WorkerId);

            // An unknown sender counts only during a restore, when it may be one of the workers in the backup.
            var isRestoring = draft.IncomingBackup is not null;
            if (!isRestoring)
            {
                return false;
            }
        }

        var unknown = FindUnknownValues(draft, heartbeat);
        if (unknown.ShowsNewerState && IsEvidenceConfirmed(draft, heartbeat.WorkerId))
        {
            StartOrUpdateFreeze(draft, heartbeat.WorkerId, unknown);
        }

        RecordMembersIfFrozen(draft, heartbeat);
        return unknown.ShowsNewerState;
    }

    // The rule of earlier feature levels: one heartbeat is enough, even from an unknown sender.
    private static void FreezeOnAnyEvidence(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var unknown = FindUnknownValues(draft, heartbeat);
        if (unknown.ShowsNewerState)
        {
            StartOrUpdateFreeze(draft, heartbeat.WorkerId, unknown);
        }

        RecordMembersIfFrozen(draft, heartbeat);
    }

    private static void RecordMembersIfFrozen(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        if (draft.Freeze is not null)
        {
            ReportedMembers.Record(draft, heartbeat);
        }
    }

    private static bool IsKnownWorker(PlacementDraft draft, ulong workerId) =>
        draft.FindWorker(workerId) is { IsRetired: false } || draft.FindAbsentWorker(workerId) is { Removed: false };

    // Finds the highest worker id, shard id and shard epoch in the heartbeat that this state has not issued.
    private static UnknownValues FindUnknownValues(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var workerId = GetIdIfNeverIssued(heartbeat.WorkerId, draft.NextWorkerId);
        var shardId = None;
        var epoch = None;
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
            if (HasUnknownEpoch(draft, report))
            {
                epoch = Math.Max(epoch, report.ShardEpoch);
            }
        }

        return new UnknownValues(workerId, shardId, epoch);
    }

    private static ulong GetIdIfNeverIssued(ulong id, ulong nextId) => id >= nextId && id <= MaxPlausibleId ? id : None;

    // A restore skips the shard ids that may have been assigned after the backup. They are below NextShardId, but
    // still count as unknown while the cluster is frozen.
    private static ulong GetShardIdIfUnknown(PlacementDraft draft, ulong id)
    {
        var isMissingWhileFrozen = draft.Freeze is not null && draft.FindShard(id) is null;
        if (isMissingWhileFrozen && IdRange.Contains(draft.SkippedShardIds, id))
        {
            return id;
        }

        return GetIdIfNeverIssued(id, draft.NextShardId);
    }

    private static bool HasUnknownEpoch(PlacementDraft draft, ShardProgressReport report)
    {
        if (report.ShardEpoch > MaxPlausibleEpoch)
        {
            return false;
        }

        return draft.FindShard(report.ShardId) is { } shard && report.ShardEpoch > shard.Epoch;
    }

    // A single worker may be wrong, or belong to another cluster. So a freeze begins only if a second worker also shows
    // a newer state, or if there is no other worker.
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

            // This flag is the result of FreezeIfOutdated for that worker's last heartbeat.
            if (worker.ShowsLaterState == true)
            {
                return true;
            }

            isOnlyWorker = false;
        }

        return isOnlyWorker;
    }

    private static void StartOrUpdateFreeze(PlacementDraft draft, ulong senderId, UnknownValues unknown)
    {
        var freeze = draft.Freeze;
        if (freeze is null)
        {
            var reason = WithSender(draft, senderId, Describe(senderId, unknown));
            freeze = new ClusterFreeze { SinceUnixMs = draft.ClockUnixMs, Reason = draft.ToStoredForm(reason) };
            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.ClusterFrozen.With(freeze.Reason));
        }

        draft.SetFreeze(freeze with
        {
            SeenWorkerId = Math.Max(freeze.SeenWorkerId, unknown.WorkerId),
            SeenShardId = Math.Max(freeze.SeenShardId, unknown.ShardId),
            SeenShardEpoch = Math.Max(freeze.SeenShardEpoch, unknown.ShardEpoch),
        });
    }

    private static CodedMessage Describe(ulong senderId, UnknownValues unknown) => unknown switch
    {
        { WorkerId: not None } => MessageCode.LaterWorkerSeen.With(senderId, unknown.WorkerId),
        { ShardId: not None } => MessageCode.LaterShardSeen.With(senderId, unknown.ShardId),
        _ => MessageCode.LaterShardEpochSeen.With(senderId, unknown.ShardEpoch),
    };

    // The message includes the Raft address, because a worker's credentials are tied to that address.
    private static CodedMessage WithSender(PlacementDraft draft, ulong senderId, CodedMessage evidence)
    {
        if (draft.FeatureLevel < FeatureLevels.ConfirmedFreezes)
        {
            return evidence;
        }

        var sender = draft.FindWorker(senderId);
        return sender is null ? evidence : MessageCode.LaterStateSeenAt.With(evidence, senderId, sender.RaftAddress);
    }

    private readonly record struct UnknownValues(ulong WorkerId, ulong ShardId, ulong ShardEpoch)
    {
        public bool ShowsNewerState => WorkerId != None || ShardId != None || ShardEpoch != None;
    }
}
