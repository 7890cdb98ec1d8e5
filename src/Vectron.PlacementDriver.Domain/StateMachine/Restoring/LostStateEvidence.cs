using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>Keeps a new cluster from giving out the ids of a state that its nodes have lost.</summary>
/// <remarks>
/// Workers key their vectors by shard id alone, so a new collection with an old id would hold another's vectors. A
/// deliberate reset shows the same signs as a loss, so a sign only makes the cluster skip ids, and refuses nothing.
/// </remarks>
internal static class LostStateEvidence
{
    /// <summary>The next shard id of a cluster that has never given out or skipped one.</summary>
    public const ulong FirstShardId = 1;

    /// <summary>Records a heartbeat with shards that cannot come from this cluster.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        // A basic worker lists its shards only in its reports of leaders.
        var reportsShards = !heartbeat.RunningShards.IsEmpty || !heartbeat.Leaders.IsEmpty;
        if (!reportsShards || !RecordsOldWorkers(draft) || !IsOldWorker(draft, heartbeat.WorkerId))
        {
            return;
        }

        var unknown = UnknownValues.Find(draft, heartbeat);
        var signs = AddSign(draft, MessageCode.OldWorkerReported.With(), unknown.WorkerId, unknown.ShardId);
        draft.SetLostStateSigns(signs with { OldWorkerUnixMs = draft.ClockUnixMs });
    }

    /// <summary>Records that a worker got no id, because its disk has held shards.</summary>
    public static void RecordRefusedDisk(PlacementDraft draft, string raftAddress)
    {
        if (RecordsOldWorkers(draft))
        {
            var signs = AddSign(draft, MessageCode.OldDiskSeen.With(raftAddress), workerId: 0, shardId: 0);
            draft.SetLostStateSigns(signs with { OldWorkerUnixMs = draft.ClockUnixMs });
        }
    }

    /// <summary>Records an earlier cluster's backup, unless this cluster already uses shard ids.</summary>
    public static void RecordBackup(PlacementDraft draft, RecordOldBackup backup)
    {
        if (CanSkipIds(draft))
        {
            var sign = MessageCode.OldBackupFound.With(backup.RaftAddress, backup.NodeId);
            draft.SetLostStateSigns(AddSign(draft, sign, backup.HighestWorkerId, backup.HighestShardId));
        }
    }

    /// <summary>
    /// Skips ids as the end of a freeze does. Call this only just before an id is given out, because the cluster then
    /// accepts no restore or import.
    /// </summary>
    public static void SkipIdsIfNeeded(PlacementDraft draft)
    {
        if (draft.LostStateSigns is not { } signs || !CanSkipIds(draft))
        {
            return;
        }

        // The ids that were seen have at most 31 bits, so the margin cannot make them overflow.
        var (workerId, shardId) = FreezeMargins.GetIdsAboveAllSeen(draft);
        var margin = FreezeMargins.GetIdMargin(draft);
        draft.RaiseCountersAfterFreeze(workerId + margin, shardId + margin, discardsLostShards: false);
        draft.SetLostStateSigns(signs with { UpdatedUnixMs = draft.ClockUnixMs });
        draft.AddHistoryEntry(
            HistorySubject.Cluster, MessageCode.LostIdsSkipped.With(draft.NextWorkerId, draft.NextShardId));
    }

    // An import raises the counters only with its last part.
    private static bool CanSkipIds(PlacementDraft draft) =>
        draft is { NextShardId: FirstShardId, FeatureLevel: >= FeatureLevels.LostStates }
        && draft.Freeze?.Import is null;

    // After a day without signs, the cluster counts as established, and an unknown worker is a mere stranger.
    private static bool RecordsOldWorkers(PlacementDraft draft) =>
        CanSkipIds(draft) || draft.LostStateSigns?.IsRecent(draft.ClockUnixMs) == true;

    // An old worker can have a known id, if another worker got that id before the first sign.
    private static bool IsOldWorker(PlacementDraft draft, ulong workerId)
    {
        if (CanSkipIds(draft))
        {
            return true;
        }

        return draft.FindWorker(workerId) is null && draft.FindAbsentWorker(workerId) is null;
    }

    private static LostStateSigns AddSign(PlacementDraft draft, CodedMessage sign, ulong workerId, ulong shardId)
    {
        var signs = draft.LostStateSigns;
        if (signs is null)
        {
            signs = new LostStateSigns(sign, draft.ClockUnixMs);
            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.StateSeemsLost.With(sign));
        }

        return signs with
        {
            LastSign = sign,
            UpdatedUnixMs = draft.ClockUnixMs,
            SeenWorkerId = RaiseIfPlausible(signs.SeenWorkerId, workerId),
            SeenShardId = RaiseIfPlausible(signs.SeenShardId, shardId),
        };
    }

    private static ulong RaiseIfPlausible(ulong seenId, ulong id) =>
        id <= UnknownValues.MaxPlausibleId ? Math.Max(seenId, id) : seenId;
}
