using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>
/// Records a worker's heartbeat with all its reports. Rejected with <see cref="RejectionReason.NotFound"/> if the
/// worker is unknown, removed or retired, or belongs to a lost state. A heartbeat can freeze the cluster if it shows
/// that the worker knows a later state than the driver does.
/// </summary>
public sealed record RecordHeartbeat(
    ulong WorkerId,
    WorkerLoad Load,
    ImmutableArray<ulong> RunningShards,
    ImmutableArray<ShardLeaderReport> Leaders,
    ImmutableArray<ShardMembershipReport> Memberships,
    ImmutableArray<ShardProgressReport> Progress) : Command
{
    /// <summary>The load of the worker's replicas; empty when not reported.</summary>
    public ImmutableArray<ShardLoad> ShardLoads { get; init; } = [];

    /// <summary>How far the worker's successor shards have got with copying data from their origin shards.</summary>
    public ImmutableArray<OriginReport> Origins { get; init; } = [];

    /// <summary>
    /// When the worker created the heartbeat, by its own clock; null if it does not say. It is only compared with the
    /// same worker's previous value, to tell a new heartbeat from a repeated one.
    /// </summary>
    public long? SentUnixSeconds { get; init; }

    /// <summary>The running replicas that have node ids of their own; null for none.</summary>
    public ImmutableArray<ShardNodeReport>? Nodes { get; init; }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel()
    {
        if (!Memberships.IsDefault && Memberships.Any(report => report.Learners is not null))
        {
            return Level13.Learners;
        }

        if (Nodes is not null)
        {
            return Level12.Rejoins;
        }

        return SentUnixSeconds is null ? base.GetRequiredFeatureLevel() : Level12.CutOffFollowers;
    }

    /// <inheritdoc/>
    public override string? Validate()
    {
        var isListMissing = RunningShards.IsDefault
            || Leaders.IsDefault
            || Progress.IsDefault
            || Memberships.IsDefault
            || ShardLoads.IsDefault
            || Origins.IsDefault
            || Nodes is { IsDefault: true }
            || Memberships.Any(report => report.Members.IsDefault || report.Learners is { IsDefault: true });
        return isListMissing ? "a list of reports is missing" : null;
    }

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        // The size of a 64-bit number and its JSON property name.
        const int BytesPerNumber = 36;
        const int NumbersPerLeader = 2;
        const int NumbersPerProgress = 3;
        const int NumbersPerLoad = 3;
        const int NumbersPerOrigin = 4;
        const int NumbersPerNode = 2;
        const int NumbersBesidesMembers = 2;

        var numberCount = (SentUnixSeconds is null ? 0 : 1)
            + RunningShards.Length
            + (NumbersPerLeader * Leaders.Length)
            + (NumbersPerProgress * Progress.Length)
            + (NumbersPerLoad * ShardLoads.Length)
            + (NumbersPerOrigin * Origins.Length)
            + (NumbersPerNode * (Nodes?.Length ?? 0));
        foreach (var report in Memberships)
        {
            numberCount += NumbersBesidesMembers + report.Members.Length + (report.Learners?.Length ?? 0);
        }

        return base.EstimateBytes() + (BytesPerNumber * numberCount);
    }

    /// <summary>Applies the heartbeat. The cost depends only on the worker's shards, not on the cluster's size.</summary>
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        _ = ShardPrefetch.Run(draft, WorkerId);

        // These checks come first, because even a rejected heartbeat can show a lost state or freeze the cluster.
        var oldWorkerRejection = LostStateEvidence.ApplyHeartbeat(draft, this);
        var showsLaterState = FreezeEvidence.FreezeIfOutdated(draft, this);
        if (oldWorkerRejection is not null)
        {
            return oldWorkerRejection;
        }

        var worker = FindOrRelistSender(draft);
        if (worker is null)
        {
            var reason = WorkerIdentity.ExplainHeartbeatRejection(draft, WorkerId);
            return CommandOutcome.Rejected(RejectionReason.NotFound, reason);
        }

        // The checks above need every report as it was sent. The rules below know only worker ids.
        var heartbeat = NodeIdTranslation.Translate(draft, worker, this);

        // A basic worker does not list its running shards, so they are derived from its leader reports.
        var protocol = BasicWorkers.DetectProtocol(draft, worker, this);
        if (protocol == WorkerProtocol.Basic)
        {
            heartbeat = heartbeat with { RunningShards = BasicWorkers.FindRunningShards(heartbeat) };
        }

        heartbeat.Record(draft, worker, protocol, showsLaterState, asSent: this);
        return CommandOutcome.Accepted(WorkerId);
    }

    // Returns null if the sender is unknown, removed or retired.
    private Worker? FindOrRelistSender(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is { } worker)
        {
            return worker.IsRetired ? null : worker;
        }

        var absent = draft.FindAbsentWorker(WorkerId);
        if (absent is null || absent.Removed)
        {
            return null;
        }

        // A forgotten worker is listed again at once, because it might never register again.
        draft.PutAndIndex(absent.Worker);
        return absent.Worker;
    }

    private void Record(
        PlacementDraft draft, Worker before, WorkerProtocol? protocol, bool showsLaterState, RecordHeartbeat asSent)
    {
        var after = CreateUpdatedWorker(draft, before, protocol, showsLaterState);
        if (after.AreAssignmentsWithheld != before.AreAssignmentsWithheld)
        {
            draft.MarkWorkerListChanged(after.Id);
        }

        var outdatedEpoch = OutdatedEpoch.Find(draft, before, after, this);
        if (outdatedEpoch != after.OutdatedEpoch)
        {
            after = after with { OutdatedEpoch = outdatedEpoch };
        }

        var views = LeaderViews.Of(this);
        var timestampToKeep = CutOffReplicas.GetTimestampToKeep(after, this, views);
        if (timestampToKeep != after.LeaderlessReportUnixSeconds)
        {
            after = after with { LeaderlessReportUnixSeconds = timestampToKeep };
        }

        RecordReturnFromSilence(draft, before);
        draft.Put(after);

        // The first three rules compare the old worker with the new one, which they read from the draft. They also need
        // the old leaders, so they must run ahead of RecordLeaderViews. Their order matters, because each may raise
        // outdated indexes, which hides a lag from the rules after it.
        IgnoredSnapshots.ApplyHeartbeat(draft, before, views);
        LagTracking.ApplyHeartbeat(draft, before, this);
        draft.CopyRules.ApplyHeartbeat(draft, before, this);
        draft.CopyRules.ApplyHeartbeatToSearchCopies(draft, after);
        RecordLeaderViews(draft, after, views);
        GroupVerification.ApplyHeartbeat(draft, asSent);
        RemovedReplicas.ApplyHeartbeat(draft, draft.FeatureLevel >= Level13.VerifiedGroups ? asSent : this);
        ShardBootstrap.ApplyHeartbeat(draft, after, this);
        if (draft.Freeze is null)
        {
            // A move step is delivered in the response to the heartbeat that triggered it. During a freeze that
            // response is empty, so no step may start.
            MoveEvidence.ApplyHeartbeat(draft, after, this);
            LearnerReports.ApplyHeartbeat(draft, before, this);
            ReshapeEvidence.ApplyHeartbeat(draft, after, this);
        }
        else
        {
            ReshapeTraces.ApplyHeartbeat(draft, this);
        }

        ShardRetirement.ApplyHeartbeat(draft, after, this);
    }

    // The worker with its own reports, before any rule for replicas has run.
    private Worker CreateUpdatedWorker(
        PlacementDraft draft, Worker before, WorkerProtocol? protocol, bool showsLaterState)
    {
        var wasDiskFull = DiskSpaceDecider.ComputeDiskWasFull(draft, before, Load.DiskMilliPercent);
        var indexes = ReplicaIndexes.Merge(before, Progress, out var unreportedIndexes);
        var staysInMaintenance = draft.ClockUnixMs < before.MaintenanceUntilUnixMs;

        // The worker's optional flags store false as null.
        return before with
        {
            State = WorkerState.Ready,
            Healthy = true,
            Suspected = null,
            Protocol = protocol,
            UnheardSinceMaintenance = null,
            ReturnedWithoutData = MissingData.UpdateOnHeartbeat(before, this),
            LastReturn = WorkerRestartHistory.UpdateOnHeartbeat(draft, before),
            LastHeartbeatUnixMs = draft.ClockUnixMs,
            Load = Load.Clamp(),
            DiskWasFull = wasDiskFull ? true : null,
            ShardLoads = ReplicaLoads.Update(before, ShardLoads),
            Indexes = draft.CopyRules.GetIndexesToStore(indexes),
            UnreportedIndexes = draft.FeatureLevel >= Level10.IndexedSnapshots ? unreportedIndexes : null,
            StrangeShardId = StrangeShards.FindLowestId(draft, before, this),
            ShowsLaterState = showsLaterState ? true : null,
            LeftFolders = before.LeftFolders?.AfterHeartbeat(RunningShards, draft.ClockUnixMs),
            DownSinceUnixMs = 0,
            MaintenanceUntilUnixMs = staysInMaintenance ? before.MaintenanceUntilUnixMs : 0,
            StoppedShards = FindStoppedShards(draft, before),
            Copies = before.IsSearchOnly ? FindSearchCopies(draft, before) : before.Copies,
        };
    }

    private ImmutableArray<StoppedShard> FindStoppedShards(PlacementDraft draft, Worker before)
    {
        // After a long silence, the worker gets the full timeout to start its shards again.
        var worker = RunningReplicas.ClearStoppedAfterLongSilence(draft, before);
        return RunningReplicas.FindStopped(worker, RunningShards, draft.ClockUnixMs);
    }

    // The ids of the shards that a search-only worker runs.
    private ImmutableSortedSet<ulong> FindSearchCopies(PlacementDraft draft, Worker worker)
    {
        var running = RunningShards.Where(id => draft.FindShard(id) is not null).ToImmutableSortedSet();

        // An unchanged set is kept, because Worker records compare their sets by reference.
        return worker.Copies.SetEquals(running) ? worker.Copies : running;
    }

    private static void RecordReturnFromSilence(PlacementDraft draft, Worker before)
    {
        // A worker that is still Joining has restarted, and its registration is already in the history.
        var wasSilentOrDown = !before.Healthy;
        var isSameProcess = before.State == WorkerState.Ready;
        var hasReturned = wasSilentOrDown && isSameProcess;
        if (!hasReturned)
        {
            return;
        }

        var code = before.IsDown ? MessageCode.WorkerBackFromDown : MessageCode.WorkerBack;
        var silentSeconds = (draft.ClockUnixMs - before.LastHeartbeatUnixMs) / 1000;
        draft.AddHistoryEntry(HistorySubject.Worker, code.With(before.Id, silentSeconds), before.Id);
    }

    private static void RecordLeaderViews(PlacementDraft draft, Worker worker, List<ShardLeaderReport> views)
    {
        foreach (var (shardId, leaderId) in views)
        {
            if (draft.FindShard(shardId) is { } shard)
            {
                ShardLeadership.RecordView(draft, shard, worker.Id, leaderId);
            }
        }

        RecordNoLeaderForOmittedShards(draft, worker, views);
    }

    private static void RecordNoLeaderForOmittedShards(
        PlacementDraft draft, Worker worker, List<ShardLeaderReport> views)
    {
        const ulong NoLeader = 0;

        // The views and the worker's shards are both sorted by shard id.
        var viewIndex = 0;
        foreach (var id in worker.ShardIds)
        {
            while (viewIndex < views.Count && views[viewIndex].ShardId < id)
            {
                viewIndex++;
            }

            var isUnreported = viewIndex == views.Count || views[viewIndex].ShardId != id;
            if (isUnreported && draft.FindShard(id) is { } shard)
            {
                ShardLeadership.RecordView(draft, shard, worker.Id, NoLeader);
            }
        }
    }
}
