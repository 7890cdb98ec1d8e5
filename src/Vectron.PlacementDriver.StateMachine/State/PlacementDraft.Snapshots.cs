using System.Diagnostics.CodeAnalysis;
using Vectron.PlacementDriver.StateMachine.Access;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Loads the draft from a snapshot, creates the resulting snapshot, and compares the two.</summary>
internal sealed partial class PlacementDraft
{
    // The constructor and a restore both call this. The constructor itself sets what a restore does not replace.
    [MemberNotNull(
        nameof(Settings), nameof(SettingsHistory), nameof(SearchOnlyWorkerIds), nameof(Reshapes), nameof(History),
        nameof(LastingHistory), nameof(OpenOutages),
        nameof(workers), nameof(absentWorkers), nameof(workerIdsByRaftAddress), nameof(rerankers),
        nameof(rerankerIdsByGrpcAddress), nameof(collections), nameof(shards), nameof(hostIndex))]
    private void Load(PlacementSnapshot state)
    {
        CurrentRevision = state.Revision;
        Settings = state.Settings;
        SettingsHistory = state.SettingsHistory;
        SearchOnlyWorkerIds = state.SearchOnlyWorkerIds;
        NextWorkerId = state.NextWorkerId;
        NextShardId = state.NextShardId;
        NextRerankerId = state.NextRerankerId;
        SkippedShardIds = state.SkippedShardIds;
        ReservedWorkerIds = state.ReservedWorkerIds;
        LostStateSigns = state.LostStateSigns;
        FirstDay = state.FirstDay;
        FirstShardId = state.FirstShardId;
        NewerBackupIds = state.NewerBackupIds;
        Pauses = state.Pauses;
        PoolMembers = state.PoolMembers;
        Reshapes = state.Reshapes;
        ListSizes = state.ListSizes;
        History = state.History;
        LastingHistory = state.LastingHistory;
        OpenOutages = state.OpenOutages;
        workers = state.Workers.ToBuilder();
        absentWorkers = state.AbsentWorkers.ToBuilder();
        workerIdsByRaftAddress = state.WorkerIdsByRaftAddress.ToBuilder();
        rerankers = state.Rerankers.ToBuilder();
        rerankerIdsByGrpcAddress = state.RerankerIdsByGrpcAddress.ToBuilder();
        collections = state.Collections.ToBuilder();
        shards = state.Shards.ToBuilder();
        hostIndex = new HostIndex(this, state);

        // A restore must not let in a name that this cluster has revoked since the backup.
        Revocations = RevocationList.Merge(Revocations, state.Revocations);
    }

    public PlacementSnapshot ToSnapshot(long appliedIndex) => initial with
    {
        AppliedIndex = appliedIndex,
        Revision = CurrentRevision,
        ClockUnixMs = ClockUnixMs,
        FeatureLevel = FeatureLevel,
        Identity = Identity,
        Settings = Settings,
        SettingsHistory = SettingsHistory,
        Peers = peers.ToImmutable(),
        Workers = workers.ToImmutable(),
        AbsentWorkers = absentWorkers.ToImmutable(),
        WorkerIdsByRaftAddress = workerIdsByRaftAddress.ToImmutable(),
        Rerankers = rerankers.ToImmutable(),
        RerankerIdsByGrpcAddress = rerankerIdsByGrpcAddress.ToImmutable(),
        Pauses = Pauses,
        PoolMembers = PoolMembers,
        Revocations = Revocations,
        History = History,
        LastingHistory = LastingHistory,
        OpenOutages = OpenOutages,
        Freeze = Freeze,
        IncomingBackup = IncomingBackup,
        SkippedShardIds = SkippedShardIds,
        ReservedWorkerIds = ReservedWorkerIds,
        LostStateSigns = LostStateSigns,
        FirstDay = FirstDay,
        FirstShardId = FirstShardId,
        NewerBackupIds = NewerBackupIds,
        Reshapes = Reshapes,
        NextRerankerId = NextRerankerId,
        SearchOnlyWorkerIds = SearchOnlyWorkerIds,
        Collections = collections.ToImmutable(),
        Shards = shards.ToImmutable(),
        MovingShards = hostIndex.MovingShards,
        MisreplicatedShards = hostIndex.MisreplicatedShards,
        NeverLedShards = hostIndex.NeverLedShards,
        DamagedShards = hostIndex.DamagedShards,
        OutvotedCopies = hostIndex.OutvotedCopies,
        FormerHostCount = hostIndex.FormerHostCount,
        ListSizes = ListSizes,
        AssignmentBytes = AssignmentBytes,
        NextWorkerId = NextWorkerId,
        NextShardId = NextShardId,
        AssignmentsEpoch = AssignmentsEpoch,
        Idempotency = Idempotency.ToLedger(),
    };

    /// <summary>
    /// Lists the differences between the initial and the resulting state, except for routine heartbeat data. Returns
    /// null if a restore replaced the state.
    /// </summary>
    public StateChanges? FindNonRoutineChanges(PlacementSnapshot result) =>
        wasReplaced ? null : StateChanges.Between(initial, result, touchedCollections).WithoutRoutineChanges();

    /// <summary>
    /// Whether the current command changed nothing except the clock and routine heartbeat data. Compares the whole
    /// state, so that no change is overlooked.
    /// </summary>
    public bool HasChangedOnlyHeartbeatData()
    {
        if (workersWithChangedLists.Count > 0 || shouldUpdateSearchOnlyWorkers || shouldRaiseAssignmentsEpoch)
        {
            return false;
        }

        var result = ToSnapshot(initial.AppliedIndex);
        var changes = FindNonRoutineChanges(result);
        if (changes is null)
        {
            // A restore has replaced the whole state.
            return false;
        }

        if (changes.Count > 0)
        {
            return false;
        }

        // That covers the workers and the shards. Everything else but the clock must be exactly as it was.
        var restOfResult = result with
        {
            ClockUnixMs = initial.ClockUnixMs,
            Workers = initial.Workers,
            Shards = initial.Shards,
        };
        return restOfResult == initial;
    }
}
