using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Registers a worker, or updates the gRPC address, capabilities, resources and location of a known worker. The outcome
/// is the worker's id. A worker that registers again with the same Raft address and the same disk gets the same id. The
/// worker stays in the Joining state until its next heartbeat.
/// </summary>
/// <remarks>
/// A changed <c>data_incarnation</c> means a different disk, so the worker gets a different id and the old id is
/// retired: see <see cref="WorkerIdentity"/>. Rejected with <see cref="RejectionReason.LimitReached"/> if a new worker
/// would exceed a limit on the list of workers. Rejected with <see cref="RejectionReason.FailedPrecondition"/> if a
/// worker with replicas registers as search-only (it would drop its replicas), or if a new id is needed while the
/// cluster is frozen, or for a worker that announces <see cref="WorkerCapability.HasData"/>. A known worker that has
/// stopped announcing it, or that has a different disk, may be rejected in the same way: see <see cref="MissingData"/>.
/// So is a worker that does not announce <see cref="WorkerCapability.Rejoin"/>, although one of its replicas has a node
/// id of its own, and one that drops <see cref="WorkerCapability.Learner"/> while a shard depends on it.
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
    public override int EstimateBytes()
    {
        const int BytesPerCharacter = 3;
        var capabilitiesLength = Capabilities.Sum(capability => capability.Length);
        var addressesLength = GrpcAddress.Length + RaftAddress.Length;
        var locationLength = Location.Rack.Length + Location.Zone.Length + Location.Region.Length;
        var characterCount = capabilitiesLength + addressesLength + locationLength + DataIncarnation.Length;
        return base.EstimateBytes() + (BytesPerCharacter * characterCount);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (WorkerIdentity.FindKnownWorker(draft, this) is { } known)
        {
            return RegisterKnownWorker(draft, known);
        }

        if (MissingData.RefuseOtherDiskAndRecord(draft, this) is { } refusal)
        {
            return refusal;
        }

        if (draft.FeatureLevel >= Level9.LostStates && RejectNewIdForUsedDisk() is { } rejection)
        {
            LostStateEvidence.RecordRefusedDisk(draft, RaftAddress);
            return rejection;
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

        if (AnswerLimit.FindRefusalOfWorker(draft, GrpcAddress, RaftAddress) is { } tooLongList)
        {
            return CommandOutcome.Rejected(RejectionReason.LimitReached, tooLongList);
        }

        var isSearchOnly = Capabilities.Contains(WorkerCapability.SearchOnly);
        if (isSearchOnly && !AssignmentListSize.HasSearchOnlyListRoom(draft, addedBytes: 0))
        {
            return CommandOutcome.Rejected(
                RejectionReason.LimitReached, MessageCode.SearchOnlyListTooLong.With(draft.ShardCount));
        }

        LostStateEvidence.SkipIdsIfNeeded(draft);

        // A new worker starts as a blank record. AddOrUpdate fills in the gRPC address and the other fields.
        var blank = new Worker { Id = draft.AllocateWorkerId(), GrpcAddress = "", RaftAddress = RaftAddress };
        return AddOrUpdate(draft, blank);
    }

    /// <summary>Returns a rejection if the worker's disk has held shards, and it would need a new id.</summary>
    public CommandOutcome? RejectUnknownDisk(PlacementSnapshot state)
    {
        var known = WorkerIdentity.FindKnownWorker(new PlacementDraft(state, state.ClockUnixMs), this);
        return known is null ? RejectNewIdForUsedDisk() : null;
    }

    // Rejects a worker that is not known; null unless its disk has held shards.
    private CommandOutcome? RejectNewIdForUsedDisk() => Capabilities.Contains(WorkerCapability.HasData)
        ? CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.NoIdForUsedDisk.With(RaftAddress))
        : null;

    private CommandOutcome RegisterKnownWorker(PlacementDraft draft, Worker known)
    {
        var holdsReplicas = !known.Shards.IsEmpty;
        if (holdsReplicas && Capabilities.Contains(WorkerCapability.SearchOnly))
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.WorkerCannotBecome.With(known.Id, known.Shards.Count, WorkerCapability.SearchOnly));
        }

        // Without the capability, the worker would start the replica under an id that the group does not have.
        if (!Capabilities.Contains(WorkerCapability.Rejoin) && FindShardWithOwnNodeId(draft, known) is { } shard)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition, MessageCode.RegistrationWithoutRejoin.With(known.Id, shard.Id));
        }

        var dropsLearners = known.SupportsLearners && !Capabilities.Contains(WorkerCapability.Learner);
        if (dropsLearners && Learners.FindDependentShard(draft, known) is { } dependent)
        {
            var reason = MessageCode.RegistrationWithoutLearner.With(known.Id, dependent.Id);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, reason);
        }

        if (!Capabilities.Contains(WorkerCapability.Split) && SplitLog.FindDependentShard(draft, known) is { } split)
        {
            var reason = MessageCode.RegistrationWithoutSplit.With(known.Id, split.Id);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, reason);
        }

        // A retired worker that returns with its old disk would retire its successor.
        var refusal = MissingData.RefuseOtherDiskAndRecord(draft, this)
            ?? MissingData.RefuseAndRecord(draft, known, this);
        if (refusal is not null)
        {
            return refusal;
        }

        if (Capabilities.Contains(WorkerCapability.HasData))
        {
            LostStateEvidence.RecordKnownDisk(draft, RaftAddress);
        }

        return AddOrUpdate(draft, known);
    }

    private static Shard? FindShardWithOwnNodeId(PlacementDraft draft, Worker worker) => worker.SeesNodeIds is null
        ? null
        : worker.ShardIds.Select(draft.FindShard).FirstOrDefault(shard => shard?.HasOwnNodeId(worker.Id) == true);

    // "before" is the worker's old record: a listed worker, an absent one that has come back, or a blank new one.
    private CommandOutcome AddOrUpdate(PlacementDraft draft, Worker before)
    {
        // Another worker id may still own this Raft address, for example after a disk was replaced.
        WorkerIdentity.RetirePreviousOwner(draft, this, before);

        // Every registration counts as a restart: the worker's old process has ended, and a new one has started.
        var updated = draft.CopyRules.WithIndexesAfterRestart(draft, before, CreateUpdatedWorker(draft, before));
        HandleEndOfOldProcess(draft, before, updated);
        var stored = StoreWithHistory(draft, before, updated);
        HandleStartOfNewProcess(draft, stored);
        if (stored.IsSearchOnly != before.IsSearchOnly)
        {
            draft.MarkWorkerListChanged(stored.Id);
        }

        return CommandOutcome.Accepted(stored.Id);
    }

    private Worker CreateUpdatedWorker(PlacementDraft draft, Worker before)
    {
        // A worker that is still Joining has sent no heartbeat since its last registration, so it may be crash-looping.
        // If it has replicas, registering again does not reset its heartbeat timeout.
        var isJoiningWithReplicas = before.State == WorkerState.Joining && !before.Shards.IsEmpty;
        var keepsTimeoutRunning = isJoiningWithReplicas && draft.FeatureLevel >= Level2.FailingWorkers;
        var recordsJoinTime = IsNew(before) && draft.FeatureLevel >= Level4.PatientPlanning;
        var hasDataIncarnation = DataIncarnation.Length > 0;
        return draft.WithPool(before with
        {
            GrpcAddress = GrpcAddress,
            Capabilities = [.. Capabilities.Distinct().Order(StringComparer.Ordinal)],
            Resources = Resources,
            Location = Location,
            DataIncarnation = hasDataIncarnation ? DataIncarnation : before.DataIncarnation,
            State = WorkerState.Joining,
            RegisteredUnixMs = draft.ClockUnixMs,
            LastHeartbeatUnixMs = keepsTimeoutRunning ? before.LastHeartbeatUnixMs : draft.ClockUnixMs,
            DownSinceUnixMs = keepsTimeoutRunning ? before.DownSinceUnixMs : 0,
            StoppedShards = RunningReplicas.GetStoppedAfterRestart(draft, before),
            HungShards = null,
            WasScrubbed = null,
            ReturnedWithoutData = MissingData.UpdateOnRegistration(draft, before, this),
            ReturnedWithOtherDisk = null,
            ShardLoads = [],
            UnreportedIndexes = null,

            // A retired worker that returns with its old disk gets its id back.
            RetiredSinceUnixMs = 0,
            LastReturn = WorkerRestartHistory.UpdateOnRegistration(draft, before),
            JoinedUnixMs = recordsJoinTime ? draft.ClockUnixMs : before.JoinedUnixMs,
        });
    }

    // These steps need the draft as it was before the registration.
    private static void HandleEndOfOldProcess(PlacementDraft draft, Worker before, Worker updated)
    {
        var hasGainedFullSnapshots = updated.HasFullSnapshots && !before.HasFullSnapshots;
        if (hasGainedFullSnapshots && !before.Shards.IsEmpty)
        {
            // The worker was upgraded. Its old process may have sent an empty snapshot to another member.
            draft.CopyRules.HandleGainOfFullSnapshots(draft, before);
        }

        IgnoredSnapshots.HandleRestart(draft, before);

        // A restart may leave search-only copies incomplete.
        draft.CopyRules.ApplyRestartToSearchCopies(draft, before);
    }

    // Returns the worker as it was stored.
    private Worker StoreWithHistory(PlacementDraft draft, Worker before, Worker updated)
    {
        draft.AddHistoryEntry(HistorySubject.Worker, DescribeRegistration(draft, before), updated.Id);
        var change = WorkerChangeRecorder.RecordNewLocationOrSize(draft, before, updated);
        var stored = change is null ? updated : updated with { LastChange = change };
        draft.PutAndIndex(stored);
        return stored;
    }

    // Distrusts the worker's copies that are far behind, and discards what its old process reported about moves.
    private static void HandleStartOfNewProcess(PlacementDraft draft, Worker worker)
    {
        draft.CopyRules.HandleRestart(draft, worker);
        MoveEvidence.ClearEvidence(draft, worker);
    }

    private CodedMessage DescribeRegistration(PlacementDraft draft, Worker before)
    {
        var id = before.Id;
        if (IsNew(before))
        {
            return MessageCode.WorkerRegistered.With(id, GrpcAddress, RaftAddress);
        }

        // The updated worker is not stored yet, so the draft lacks a worker that was absent.
        var wasAbsent = draft.FindWorker(id) is null;
        if (wasAbsent || before.IsRetired)
        {
            return MessageCode.WorkerRegisteredAndBack.With(id, GrpcAddress, RaftAddress);
        }

        return before.GrpcAddress != GrpcAddress
            ? MessageCode.WorkerRegisteredElsewhere.With(id, GrpcAddress, RaftAddress, before.GrpcAddress)
            : MessageCode.WorkerRegisteredAgain.With(id, GrpcAddress, RaftAddress);
    }

    // The blank record of a new worker has no registration time yet.
    private static bool IsNew(Worker worker) => worker.RegisteredUnixMs == 0;
}
