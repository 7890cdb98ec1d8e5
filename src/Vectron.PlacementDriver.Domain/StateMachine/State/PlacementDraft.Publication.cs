using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain;

/// <summary>Tracks changes to the workers' assignment lists, and creates the resulting state.</summary>
/// <remarks>
/// A command only notes which lists it has changed. <see cref="EndCommand"/> then gives those lists a new revision, and
/// raises the assignments epoch if needed. A search-only worker lists every shard, so any shard can change its list.
/// </remarks>
internal sealed partial class PlacementDraft
{
    /// <summary>Raises the feature level. This may change which replicas the search-only workers copy from.</summary>
    public void RaiseFeatureLevel(int level)
    {
        FeatureLevel = level;
        hasChanges = true;
        shouldUpdateSearchOnlyWorkers = true;
    }

    /// <summary>Marks the assignment lists of a shard's hosts as changed.</summary>
    /// <param name="shard">The shard. Its <see cref="Shard.Hosts"/> are the workers whose lists changed.</param>
    /// <param name="requiresAction">Whether the hosts must act. If so, the assignments epoch is raised.</param>
    public void MarkListsChanged(Shard shard, bool requiresAction)
    {
        foreach (var host in shard.Hosts)
        {
            workersWithChangedLists.Add(host);
        }

        shouldUpdateSearchOnlyWorkers = true;
        shouldRaiseAssignmentsEpoch |= requiresAction;
    }

    /// <summary>Marks one worker's assignment list as changed. This always raises the assignments epoch.</summary>
    public void MarkListChanged(ulong workerId)
    {
        workersWithChangedLists.Add(workerId);
        shouldRaiseAssignmentsEpoch = true;
    }

    /// <summary>
    /// Freezes the cluster, or updates the current freeze. When a freeze starts, all assignment lists become empty.
    /// </summary>
    public void SetFreeze(ClusterFreeze freeze)
    {
        if (Freeze is null)
        {
            MarkAllListsChanged();
        }

        hasChanges |= Freeze != freeze;
        Freeze = freeze;
    }

    /// <summary>
    /// Ends the freeze, and raises the id counters and the assignments epoch above all values that workers reported.
    /// </summary>
    /// <param name="nextWorkerId">The next worker's id.</param>
    /// <param name="nextShardId">The next shard's id.</param>
    /// <param name="assignmentsEpochMargin">By how much to raise the assignments epoch.</param>
    /// <param name="discardsLostShards">Whether to discard shards that workers run but this state lacks.</param>
    public void LeaveFreeze(ulong nextWorkerId, ulong nextShardId, ulong assignmentsEpochMargin, bool discardsLostShards)
    {
        Freeze = null;

        // Raising the counter skips ids that may belong to such lost shards. Workers keep a lost shard while its id is
        // recorded as skipped. Otherwise the shard counts as deleted.
        SkippedShardIds = discardsLostShards ? [] : IdRange.Add(SkippedShardIds, NextShardId, nextShardId);
        NextWorkerId = nextWorkerId;
        NextShardId = nextShardId;
        AssignmentsEpoch += assignmentsEpochMargin;
        hasChanges = true;
        MarkAllListsChanged();
    }

    private void MarkAllListsChanged()
    {
        workersWithChangedLists.UnionWith(workers.Keys);
        shouldRaiseAssignmentsEpoch = true;
    }

    /// <summary>Finishes a command, and increments the revision if it changed anything.</summary>
    public void EndCommand()
    {
        if (shouldUpdateSearchOnlyWorkers)
        {
            workersWithChangedLists.UnionWith(SearchOnlyWorkerIds);
        }

        foreach (var id in workersWithChangedLists)
        {
            if (FindWorker(id) is { } worker)
            {
                Put(worker with { AssignmentsRevision = NextRevision });
            }
        }

        if (shouldRaiseAssignmentsEpoch)
        {
            AssignmentsEpoch++;
        }

        // A changed list counts too, because Put has set hasChanges.
        if (hasChanges)
        {
            Revision++;
        }

        workersWithChangedLists.Clear();
        hasChanges = false;
        shouldRaiseAssignmentsEpoch = false;
        shouldUpdateSearchOnlyWorkers = false;
    }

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

        // ToChanges covers the workers and shards, and ignores their heartbeat data.
        var result = ToSnapshot(initial.AppliedIndex);
        var changes = ToChanges(result);
        if (changes is null)
        {
            // A restore has replaced the whole state.
            return false;
        }

        if (changes.Count > 0)
        {
            return false;
        }

        // Everything but the clock, the workers and the shards must be exactly as it was.
        var restOfResult = result with
        {
            ClockUnixMs = initial.ClockUnixMs,
            Workers = initial.Workers,
            Shards = initial.Shards,
        };
        return restOfResult == initial;
    }

    /// <summary>
    /// Lists the differences between the initial and the resulting state; null if a restore replaced the state.
    /// </summary>
    public StateChanges? ToChanges(PlacementSnapshot result) =>
        wasReplaced ? null : StateChanges.Between(initial, result, touchedCollections).WithoutRoutineChanges();

    public PlacementSnapshot ToSnapshot(long appliedIndex) => initial with
    {
        AppliedIndex = appliedIndex,
        Revision = Revision,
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
        History = history,
        Freeze = Freeze,
        IncomingBackup = IncomingBackup,
        SkippedShardIds = SkippedShardIds,
        ReservedWorkerIds = ReservedWorkerIds,
        Reshapes = Reshapes,
        NextRerankerId = NextRerankerId,
        SearchOnlyWorkerIds = SearchOnlyWorkerIds,
        Collections = collections.ToImmutable(),
        Shards = shards.ToImmutable(),
        MovingShards = hostIndex.MovingShards,
        MisreplicatedShards = hostIndex.MisreplicatedShards,
        NeverLedShards = hostIndex.NeverLedShards,
        NextWorkerId = NextWorkerId,
        NextShardId = NextShardId,
        AssignmentsEpoch = AssignmentsEpoch,
        Idempotency = Idempotency.ToLedger(),
    };
}
