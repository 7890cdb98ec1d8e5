using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Workers.Heartbeats;

/// <summary>
/// Records a worker's heartbeat with all its reports. Rejected with <see cref="RejectionReason.NotFound"/> if the
/// worker is unknown, removed or retired. A heartbeat can freeze the cluster if it shows that the worker knows a newer
/// state than the driver does. Even a rejected heartbeat can do so.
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

    /// <inheritdoc/>
    public override string? Validate() =>
        RunningShards.IsDefault
        || Leaders.IsDefault
        || Progress.IsDefault
        || Memberships.IsDefault
        || ShardLoads.IsDefault
        || Origins.IsDefault
        || Memberships.Any(report => report.Members.IsDefault)
            ? "a list of reports is missing"
            : null;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        // The size of a 64-bit number and its JSON property name.
        const int BytesPerNumber = 36;

        // Each factor is the number of fields in that kind of report.
        var numberCount = RunningShards.Length + (2 * Leaders.Length) + (3 * (Progress.Length + ShardLoads.Length)) + (4 * Origins.Length);
        foreach (var report in Memberships)
        {
            numberCount += 2 + report.Members.Length;
        }

        return base.EstimateBytes() + (BytesPerNumber * numberCount);
    }

    /// <summary>Applies the heartbeat. The cost depends only on the worker's shards, not on the cluster's size.</summary>
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        // Evaluate may freeze the cluster. It runs first, because even a rejected heartbeat counts.
        var showsNewerState = FreezeEvidence.Evaluate(draft, this);
        if (FindSender(draft) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerIdentity.ExplainHeartbeatRejection(draft, WorkerId));
        }

        var protocol = BasicWorkers.DetectProtocol(draft, worker, this);

        // A basic worker does not list its running shards, so they are derived from its leader reports.
        var heartbeat = protocol == WorkerProtocol.Basic ? this with { RunningShards = BasicWorkers.FindRunningShards(this) } : this;
        heartbeat.Record(draft, worker, protocol, showsNewerState);
        return CommandOutcome.Accepted(WorkerId);
    }

    private void Record(PlacementDraft draft, Worker worker, WorkerProtocol? protocol, bool showsNewerState)
    {
        var unassignedShardId = FindUnassignedShard(draft, worker);
        var withholdsAssignments = unassignedShardId != 0 || showsNewerState;
        if (withholdsAssignments != worker.AreAssignmentsWithheld)
        {
            draft.MarkListChanged(worker.Id);
        }

        RecordRecovery(draft, worker);
        var before = worker;
        worker = worker with
        {
            State = WorkerState.Ready,
            Healthy = true,
            Suspected = null,
            Protocol = protocol,
            UnheardSinceMaintenance = null,
            LastReturn = WorkerRestartHistory.UpdateOnHeartbeat(draft, worker),
            LastHeartbeatUnixMs = draft.ClockUnixMs,
            Load = Load.Clamp(),
            DiskWasFull = DiskSpaceDecider.ComputeDiskWasFull(draft, worker, Load.DiskMilliPercent) ? true : null,
            ShardLoads = ReplicaLoads.Merge(worker, ShardLoads),
            Indexes = draft.FeatureLevel >= FeatureLevels.CompleteCopies ? ReplicaIndexes.Merge(worker, Progress) : null,
            StrangeShardId = unassignedShardId, // "Strange" means not assigned to this worker.
            ShowsLaterState = showsNewerState ? true : null,
            LeftFolders = worker.LeftFolders?.AfterHeartbeat(RunningShards, draft.ClockUnixMs),
            DownSinceUnixMs = 0,
            MaintenanceUntilUnixMs = draft.ClockUnixMs < worker.MaintenanceUntilUnixMs ? worker.MaintenanceUntilUnixMs : 0,
            StoppedShards = RunningReplicas.FindStopped(RunningReplicas.ResetAfterSilence(draft, worker), RunningShards, draft.ClockUnixMs),
            Copies = worker.IsSearchOnly ? FindRunningCopies(draft, worker) : worker.Copies,
        };
        draft.Put(worker);
        CopyEvidence.ApplyHeartbeat(draft, before, this);
        SearchCopies.ApplyHeartbeat(draft, worker);
        RecordLeaderViews(draft, worker);
        ShardBootstrap.ApplyHeartbeat(draft, worker, this);
        if (draft.Freeze is null)
        {
            // A move step is delivered in the response to the heartbeat that triggered it. During a freeze that
            // response is empty, so no step may start.
            MoveEvidence.ApplyHeartbeat(draft, worker, this);
            ReshapeEvidence.ApplyHeartbeat(draft, worker, this);
        }

        ShardRetirement.ApplyHeartbeat(draft, worker, this);
    }

    // If the sender was forgotten, add it back to the list of workers, because it might never register again.
    private Worker? FindSender(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is { } worker)
        {
            return worker.IsRetired ? null : worker;
        }

        if (draft.FindAbsentWorker(WorkerId) is not { Removed: false, Worker: var forgotten })
        {
            return null;
        }

        draft.PutAndIndex(forgotten);
        return forgotten;
    }

    private static void RecordRecovery(PlacementDraft draft, Worker before)
    {
        if (!before.Healthy && before.State == WorkerState.Ready)
        {
            draft.AddHistoryEntry(
                HistorySubject.Worker,
                (before.IsDown ? MessageCode.WorkerBackFromDown : MessageCode.WorkerBack)
                    .With(before.Id, (draft.ClockUnixMs - before.LastHeartbeatUnixMs) / 1000),
                before.Id);
        }
    }

    private ImmutableSortedSet<ulong> FindRunningCopies(PlacementDraft draft, Worker worker)
    {
        var running = RunningShards.Where(id => draft.FindShard(id) is not null).ToImmutableSortedSet();
        return worker.Copies.SetEquals(running) ? worker.Copies : running;
    }

    // Finds a shard that this worker runs but that was never assigned to it. A search-only worker may run any existing
    // shard. Shards that were deleted or moved away are ignored, because the worker just has not dropped them yet.
    private ulong FindUnassignedShard(PlacementDraft draft, Worker worker)
    {
        ulong unassignedShardId = 0;
        foreach (var id in RunningShards)
        {
            var isLowestSoFar = unassignedShardId == 0 || id < unassignedShardId;
            if (!MayRun(draft, worker, id) && isLowestSoFar)
            {
                // A result of 0 means "none", so the invalid shard id 0 is returned as 1.
                unassignedShardId = Math.Max(id, 1);
            }
        }

        return unassignedShardId;
    }

    private static bool MayRun(PlacementDraft draft, Worker worker, ulong shardId)
    {
        if (worker.Shards.Contains(shardId))
        {
            return true;
        }

        var wasIdIssued = shardId > 0 && shardId < draft.NextShardId;
        if (!wasIdIssued)
        {
            return false;
        }

        return worker.IsSearchOnly
            || IsShardDeleted(draft, shardId)
            || draft.FindShard(shardId)?.IsFormerHost(worker.Id) == true;
    }

    // Restoring a backup skips a range of shard ids. A shard with an id in that range does not count as deleted,
    // because it may hold data that was written after the backup was taken.
    private static bool IsShardDeleted(PlacementDraft draft, ulong shardId) =>
        draft.FindShard(shardId) is null && !IdRange.Contains(draft.SkippedShardIds, shardId);

    private void RecordLeaderViews(PlacementDraft draft, Worker worker)
    {
        var views = LeaderViews.Of(this);
        foreach (var (shardId, leaderId) in views)
        {
            if (draft.FindShard(shardId) is { } shard)
            {
                ShardLeadership.RecordView(draft, shard, worker.Id, leaderId);
            }
        }

        // For each hosted shard that the heartbeat omits, record that the worker knows no leader (id 0). The views and
        // the worker's shards are both sorted by shard id.
        var viewIndex = 0;
        foreach (var id in worker.Shards)
        {
            while (viewIndex < views.Count && views[viewIndex].ShardId < id)
            {
                viewIndex++;
            }

            var isUnreported = viewIndex == views.Count || views[viewIndex].ShardId != id;
            if (isUnreported && draft.FindShard(id) is { } shard)
            {
                ShardLeadership.RecordView(draft, shard, worker.Id, 0);
            }
        }
    }
}
