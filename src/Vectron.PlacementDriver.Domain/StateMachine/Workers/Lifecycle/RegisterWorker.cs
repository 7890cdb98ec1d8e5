using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Workers.Lifecycle;

/// <summary>
/// Registers a worker, or updates the gRPC address, capabilities, resources and location of a known worker. The outcome
/// is the worker's id. A worker that registers again with the same Raft address and the same disk gets the same id. The
/// worker stays in the Joining state until its next heartbeat.
/// </summary>
/// <remarks>
/// A changed <c>data_incarnation</c> means a different disk, so the worker gets a different id and the old id is
/// retired: see <see cref="WorkerIdentity"/>. Rejected with <see cref="RejectionReason.LimitReached"/> if a new worker
/// would exceed the maximum number of workers. Rejected with <see cref="RejectionReason.FailedPrecondition"/> if a
/// worker with replicas registers as search-only (it would drop its replicas), or if a new id is needed while the
/// cluster is frozen.
/// </remarks>
public sealed record RegisterWorker(
    string GrpcAddress,
    string RaftAddress,
    ImmutableArray<string> Capabilities,
    WorkerResources Resources,
    WorkerLocation Location,
    string DataIncarnation) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => WorkerRule.Validate(this);

    /// <inheritdoc/>
    /// <remarks>Allows 3 bytes for each character.</remarks>
    public override int EstimateBytes() => base.EstimateBytes()
        + (3 * (Capabilities.Sum(capability => capability.Length) + GrpcAddress.Length + RaftAddress.Length + DataIncarnation.Length
            + Location.Rack.Length + Location.Zone.Length + Location.Region.Length));

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (WorkerIdentity.FindKnownWorker(draft, this) is { } known)
        {
            return FindConflict(known) is { } conflict
                ? CommandOutcome.Rejected(RejectionReason.FailedPrecondition, conflict)
                : AddOrUpdate(draft, known);
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NoIdForWorker.With(RaftAddress));
        }

        if (draft.WorkerCount >= draft.Settings.MaxWorkers)
        {
            return CommandOutcome.Rejected(
                RejectionReason.LimitReached,
                MessageCode.TooManyWorkers.With(draft.WorkerCount, draft.Settings.MaxWorkers));
        }

        // A new worker starts as a blank record. AddOrUpdate fills in the gRPC address and the other fields.
        return AddOrUpdate(draft, new Worker { Id = draft.AllocateWorkerId(), GrpcAddress = "", RaftAddress = RaftAddress });
    }

    private CommandOutcome AddOrUpdate(PlacementDraft draft, Worker before)
    {
        WorkerIdentity.RetirePreviousOwner(draft, this, before);

        // A worker that is still Joining has sent no heartbeat since its last registration, so it may be crash-looping.
        // If it has replicas, it counts as silent: registering again does not reset its timeout.
        var isSilent = draft.FeatureLevel >= FeatureLevels.FailingWorkers
            && before is { State: WorkerState.Joining, Shards.IsEmpty: false };
        var isNew = before.RegisteredUnixMs == 0;
        var recordsJoinTime = isNew && draft.FeatureLevel >= FeatureLevels.PatientPlanning;
        var worker = before with
        {
            GrpcAddress = GrpcAddress,
            Capabilities = [.. Capabilities.Distinct().Order(StringComparer.Ordinal)],
            Resources = Resources,
            Location = Location,
            DataIncarnation = DataIncarnation.Length == 0 ? before.DataIncarnation : DataIncarnation,
            State = WorkerState.Joining,
            RegisteredUnixMs = draft.ClockUnixMs,
            LastHeartbeatUnixMs = isSilent ? before.LastHeartbeatUnixMs : draft.ClockUnixMs,
            DownSinceUnixMs = isSilent ? before.DownSinceUnixMs : 0,
            StoppedShards = RunningReplicas.GetStoppedAfterRestart(draft, before),
            HungShards = null,
            WasScrubbed = null,
            ShardLoads = [],
            // A restarted worker reports no applied log index until the next write, so its last indexes are kept: in
            // EarlierIndexes below the level CopyReasons, and in Indexes from that level on.
            EarlierIndexes = draft.FeatureLevel < FeatureLevels.CopyReasons ? Level4Evidence.GetIndexesBeforeRestart(draft, before) : null,
            Indexes = draft.FeatureLevel < FeatureLevels.CopyReasons ? null : before.Indexes,
            RetiredSinceUnixMs = 0,
            LastReturn = WorkerRestartHistory.UpdateOnRegistration(draft, before),
            JoinedUnixMs = recordsJoinTime ? draft.ClockUnixMs : before.JoinedUnixMs,
        };
        if (worker.HasFullSnapshots && !before.HasFullSnapshots && !before.Shards.IsEmpty)
        {
            // The worker was upgraded. Its old process may have sent an empty snapshot to another member.
            CopyEvidence.HandleUpgrade(draft, before);
        }

        SearchCopies.HandleRestart(draft, before);
        draft.AddHistoryEntry(HistorySubject.Worker, DescribeRegistration(draft, before, worker.Id), worker.Id);
        worker = WorkerChange.Record(draft, before, worker);
        draft.PutAndIndex(worker);
        CopyEvidence.HandleRestart(draft, worker);
        MoveEvidence.ClearEvidence(draft, worker);
        if (worker.IsSearchOnly != before.IsSearchOnly)
        {
            draft.MarkListChanged(worker.Id);
        }

        return CommandOutcome.Accepted(worker.Id);
    }

    private CodedMessage DescribeRegistration(PlacementDraft draft, Worker before, ulong id)
    {
        var isNew = before.RegisteredUnixMs == 0;
        if (isNew)
        {
            return MessageCode.WorkerRegistered.With(id, GrpcAddress, RaftAddress);
        }

        var wasAbsent = draft.FindWorker(id) is null;
        if (wasAbsent || before.IsRetired)
        {
            return MessageCode.WorkerRegisteredAndBack.With(id, GrpcAddress, RaftAddress);
        }

        return before.GrpcAddress != GrpcAddress
            ? MessageCode.WorkerRegisteredElsewhere.With(id, GrpcAddress, RaftAddress, before.GrpcAddress)
            : MessageCode.WorkerRegisteredAgain.With(id, GrpcAddress, RaftAddress);
    }

    // A worker that holds replicas cannot become search-only.
    private CodedMessage? FindConflict(Worker known) => !known.Shards.IsEmpty && Capabilities.Contains(WorkerCapability.SearchOnly)
        ? MessageCode.WorkerCannotBecome.With(known.Id, known.Shards.Count, WorkerCapability.SearchOnly)
        : null;
}
