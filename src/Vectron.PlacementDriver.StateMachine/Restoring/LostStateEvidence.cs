using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>Keeps a new cluster from giving out the ids of a state that its nodes have lost.</summary>
/// <remarks>
/// Workers key their vectors by shard id alone, so a new collection with an old id would hold another's vectors. A
/// deliberate reset shows the same signs as a loss, so a sign only makes the cluster skip ids, and refuses nothing.
/// </remarks>
internal static class LostStateEvidence
{
    // A worker repeats a failed heartbeat within 45 s.
    private const long MaxRepeatDelayMs = 60_000;

    /// <summary>Whether a cluster has never given out or skipped a shard id, so that any sign counts.</summary>
    /// <remarks>An import raises the counters only with its last part.</remarks>
    public static bool IsPossible(ulong nextShardId, ClusterFreeze? freeze) =>
        nextShardId == LostShards.LowestId && freeze?.Import is null;

    /// <summary>Records a heartbeat with shards that cannot come from this cluster.</summary>
    /// <returns>A rejection if an old worker has sent it, under an id that this cluster has given to another.</returns>
    public static CommandOutcome? ApplyHeartbeat(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        // A basic worker lists its shards only in its reports of leaders.
        var reportsShards = !heartbeat.RunningShards.IsEmpty || !heartbeat.Leaders.IsEmpty;
        if (!reportsShards)
        {
            return null;
        }

        var id = heartbeat.WorkerId;
        if (IsUnskipped(draft))
        {
            RecordOldWorker(draft, heartbeat);
            return null;
        }

        if (draft.FindWorker(id) is null && draft.FindAbsentWorker(id) is null)
        {
            RecordUnknownWorker(draft, heartbeat);
            return null;
        }

        // An id from before the skip may still be in use by a worker of the lost state.
        var mayBeShared = IsRefined(draft) && HasRecentSigns(draft) && id < EpochBump.Increment;
        if (!mayBeShared || LostShards.Of(draft).FindIn(heartbeat) is not { } shardId)
        {
            return null;
        }

        RecordOldWorker(draft, heartbeat);
        if (draft.FeatureLevel >= Level11.KnownWorkersStay && MayComeFromOwnWorker(draft, heartbeat))
        {
            // The server still answers without a list or an epoch, so the worker keeps the lost state's shards.
            return null;
        }

        return CommandOutcome.Rejected(RejectionReason.NotFound, MessageCode.HeartbeatOfLostState.With(id, shardId));
    }

    /// <summary>Records that a worker got no id, because its disk has held shards.</summary>
    public static void RecordRefusedDisk(PlacementDraft draft, string raftAddress)
    {
        var countsAlone = IsUnskipped(draft) || HasRecentSigns(draft);
        var firstDay = FindFirstDay(draft);
        if ((!countsAlone && firstDay is null) || MayBeOwnRetiredDisk(draft, raftAddress))
        {
            return;
        }

        if (!countsAlone && !firstDay!.IsSecondWorker(raftAddress))
        {
            draft.SetFirstDay(firstDay with { UsedDiskAddress = raftAddress });
            return;
        }

        RecordActiveSign(draft, MessageCode.OldDiskSeen.With(raftAddress), workerId: 0, shardId: 0);
    }

    /// <summary>Records that a known worker's disk has held shards, if this cluster has never had one.</summary>
    public static void RecordKnownDisk(PlacementDraft draft, string raftAddress)
    {
        var recordsSigns = IsRefined(draft) && (IsUnskipped(draft) || HasRecentSigns(draft));
        if (recordsSigns && !LostShards.Of(draft).HasHadShard)
        {
            var sign = MessageCode.KnownDiskUsed.With(raftAddress);
            draft.SetLostStateSigns(AddSign(draft, sign, workerId: 0, shardId: 0));
        }
    }

    /// <summary>Records an earlier cluster's backup, unless this cluster already uses shard ids.</summary>
    public static void RecordBackup(PlacementDraft draft, RecordOldBackup backup)
    {
        if (IsUnskipped(draft))
        {
            var sign = MessageCode.OldBackupFound.With(backup.RaftAddress, backup.NodeId);
            draft.SetLostStateSigns(AddSign(draft, sign, backup.HighestWorkerId, backup.HighestShardId));
        }
    }

    /// <summary>
    /// Skips ids after a sign. Call this only just before an id is given out, because the cluster then accepts no
    /// restore or import.
    /// </summary>
    public static void SkipIdsIfNeeded(PlacementDraft draft)
    {
        if (draft.LostStateSigns is not null && IsUnskipped(draft))
        {
            SkipIds(draft);
        }
    }

    /// <summary>Prepares for a new collection. If it gets the first ids, the <see cref="FirstDay"/> begins.</summary>
    public static void PrepareForCollection(PlacementDraft draft, ulong? requestedFirstShardId)
    {
        SkipIdsIfNeeded(draft);
        NewerBackupIds.SkipIfRecorded(draft);
        if (IsRefined(draft) && IsUnskipped(draft))
        {
            draft.SetFirstDay(new FirstDay(draft.ClockUnixMs));
        }

        FirstShardIdRule.ChooseIfNeeded(draft, requestedFirstShardId);
    }

    private static bool IsUnskipped(PlacementDraft draft) =>
        draft.FeatureLevel >= Level9.LostStates && IsPossible(draft.NextShardId, draft.Freeze);

    private static bool IsRefined(PlacementDraft draft) => draft.FeatureLevel >= Level10.RefinedLostStates;

    // After a day without signs, the cluster counts as established, and an unknown worker is a mere stranger.
    private static bool HasRecentSigns(PlacementDraft draft) =>
        draft.LostStateSigns?.IsRecent(draft.ClockUnixMs) == true;

    private static FirstDay? FindFirstDay(PlacementDraft draft) =>
        draft.FirstDay is { } firstDay && firstDay.Includes(draft.ClockUnixMs) ? firstDay : null;

    private static bool MayBeOwnRetiredDisk(PlacementDraft draft, string raftAddress) =>
        IsRefined(draft) && LostShards.Of(draft).HasHadShard && draft.HasRetiredWorkerAt(raftAddress);

    // If the nodes have returned with an older copy, the cluster's own workers run both its shards and later ones.
    private static bool MayComeFromOwnWorker(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var runsShardOfThisCluster = LostShards.ListReportedIds(heartbeat).Any(id => draft.FindShard(id) is not null);
        return runsShardOfThisCluster && !IsIdUsedByAnotherProcess(draft, heartbeat.WorkerId);
    }

    // Before a late skip, both states gave out the same shard ids, so an old worker may seem to run this cluster's
    // shards too. It must not overwrite the reports of a worker that has the same id and runs no lost shard.
    private static bool IsIdUsedByAnotherProcess(PlacementDraft draft, ulong workerId)
    {
        // The record of a search-only worker does not show whether it runs a skipped shard.
        if (draft.FindWorker(workerId) is not { IsSearchOnly: false, StrangeShardId: 0 } owner)
        {
            return false;
        }

        // Soon after the skip, a heartbeat without lost shards may be the sender's own, repeated from before it got
        // them. It then counts only while more of them follow.
        var heardAfterSkipMs = owner.LastHeartbeatUnixMs - draft.LostStateSigns!.LateSkipUnixMs;
        var isStillHeard = owner is { IsServing: true, IsSuspect: false };
        return heardAfterSkipMs > (isStillHeard ? 0 : MaxRepeatDelayMs);
    }

    private static void RecordUnknownWorker(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var firstDay = FindFirstDay(draft);
        if (HasRecentSigns(draft) || firstDay?.IsSecondWorker(heartbeat.WorkerId) == true)
        {
            RecordOldWorker(draft, heartbeat);
        }
        else if (firstDay is not null)
        {
            draft.SetFirstDay(firstDay with { RunningWorkerId = heartbeat.WorkerId });
        }
    }

    private static void RecordOldWorker(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var unknown = UnknownValues.Find(draft, heartbeat);
        RecordActiveSign(draft, MessageCode.OldWorkerReported.With(), unknown.WorkerId, unknown.ShardId);
    }

    private static void RecordActiveSign(PlacementDraft draft, CodedMessage sign, ulong workerId, ulong shardId)
    {
        var signs = AddSign(draft, sign, workerId, shardId) with { OldWorkerUnixMs = draft.ClockUnixMs };
        if (draft.FirstDay is null)
        {
            draft.SetLostStateSigns(signs);
            return;
        }

        // The cluster has shards, so it accepts no restore anyway, and can skip at once.
        draft.SetLostStateSigns(signs with { LateSkipUnixMs = draft.ClockUnixMs });
        SkipIds(draft);
    }

    private static void SkipIds(PlacementDraft draft)
    {
        // The ids that were seen have at most 31 bits, so the margin cannot make them overflow.
        var (workerId, shardId) = FreezeMargins.GetIdsAboveAllSeen(draft);
        var margin = FreezeMargins.GetIdMargin(draft);
        if (IsRefined(draft))
        {
            // The assignments epoch stays low, so that old workers ignore this cluster, and obey their own again.
            draft.SkipIds(workerId + margin, shardId + margin);
        }
        else
        {
            draft.RaiseCountersAfterFreeze(workerId + margin, shardId + margin, discardsLostShards: false);
        }

        draft.SetLostStateSigns(draft.LostStateSigns! with { UpdatedUnixMs = draft.ClockUnixMs });
        draft.AddHistoryEntry(
            HistorySubject.Cluster, MessageCode.LostIdsSkipped.With(draft.NextWorkerId, draft.NextShardId));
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
