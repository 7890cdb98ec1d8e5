using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain;

/// <summary>Tracks changes to the workers' assignment lists, and creates the resulting state.</summary>
internal sealed partial class PlacementDraft
{
    /// <summary>Raises the feature level. This may change which replicas the search-only workers copy from.</summary>
    public void RaiseFeatureLevel(int level)
    {
        FeatureLevel = level;
        changed = anyListChanged = true;
    }

    /// <summary>Marks the lists of a shard's hosts as changed.</summary>
    /// <param name="shard">The shard, with the hosts whose lists changed.</param>
    /// <param name="instructions">True if the hosts must act on the change; false if it is only informational.</param>
    public void MarkListsChanged(Shard shard, bool instructions)
    {
        foreach (var host in shard.Hosts)
        {
            changedLists.Add(host);
        }

        anyListChanged = true;
        instructionsChanged |= instructions;
    }

    /// <summary>Marks the whole list of one worker as changed.</summary>
    public void MarkListChanged(ulong workerId)
    {
        changedLists.Add(workerId);
        instructionsChanged = true;
    }

    /// <summary>
    /// Freezes the cluster, or updates the current freeze. When a freeze starts, every worker's list becomes empty.
    /// </summary>
    public void SetFreeze(ClusterFreeze freeze)
    {
        if (Freeze is null)
        {
            MarkAllListsChanged();
        }

        changed |= Freeze != freeze;
        Freeze = freeze;
    }

    /// <summary>Ends the freeze, and raises the counters and the assignments epoch beyond all values that were seen.</summary>
    /// <param name="nextWorkerId">The next worker's id.</param>
    /// <param name="nextShardId">The next shard's id; the skipped ids are remembered.</param>
    /// <param name="assignmentsEpochMargin">By how much to raise the assignments epoch.</param>
    /// <param name="discardsLostShards">
    /// Whether to discard the shards that existed only in the lost state. If so, the skipped ids are not remembered.
    /// </param>
    public void LeaveFreeze(ulong nextWorkerId, ulong nextShardId, ulong assignmentsEpochMargin, bool discardsLostShards)
    {
        Freeze = null;
        SkippedShardIds = discardsLostShards ? [] : IdRange.Add(SkippedShardIds, NextShardId, nextShardId);
        NextWorkerId = nextWorkerId;
        NextShardId = nextShardId;
        AssignmentsEpoch += assignmentsEpochMargin;
        changed = true;
        MarkAllListsChanged();
    }

    private ulong FindCopySource(Shard shard) => CopyProof.FindCopySource(this, shard);

    private void MarkAllListsChanged()
    {
        changedLists.UnionWith(workers.Keys);
        instructionsChanged = true;
    }

    /// <summary>Finishes a command, and increments the revision if it changed anything.</summary>
    public void EndCommand()
    {
        if (anyListChanged)
        {
            changedLists.UnionWith(SearchOnlyWorkerIds);
        }

        foreach (var id in changedLists)
        {
            if (FindWorker(id) is { } worker)
            {
                Put(worker with { AssignmentsRevision = NextRevision });
            }
        }

        AssignmentsEpoch += instructionsChanged ? 1UL : 0;
        Revision += changed ? 1 : 0;
        changedLists.Clear();
        changed = instructionsChanged = anyListChanged = false;
    }

    /// <summary>
    /// Whether the current command changed nothing except the clock and routine heartbeat data. Compares the whole
    /// state, so that no change is overlooked.
    /// </summary>
    public bool ChangedOnlyHeartbeatData()
    {
        if (changedLists.Count > 0 || anyListChanged || instructionsChanged)
        {
            return false;
        }

        var end = ToSnapshot(start.AppliedIndex);
        return tracker.Compare(start, end).Count == 0
            && (end with { ClockUnixMs = start.ClockUnixMs, Workers = start.Workers, Shards = start.Shards }) == start;
    }

    /// <summary>
    /// Lists the differences between the initial and the resulting state; null if a restore replaced the state.
    /// </summary>
    public StateChanges? ToChanges(PlacementSnapshot end) => replaced ? null : tracker.Compare(start, end);

    public PlacementSnapshot ToSnapshot(long appliedIndex) => start with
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
        WorkerIdsByRaftAddress = workerIds.ToImmutable(),
        Rerankers = rerankers.ToImmutable(),
        RerankerIdsByGrpcAddress = rerankerIds.ToImmutable(),
        Pauses = Pauses,
        History = history,
        Freeze = Freeze,
        Incoming = Incoming,
        SkippedShardIds = SkippedShardIds,
        StrangerIds = StrangerIds,
        Reshapes = Reshapes,
        NextRerankerId = NextRerankerId,
        SearchOnlyWorkerIds = SearchOnlyWorkerIds,
        Collections = collections.ToImmutable(),
        Shards = shards.ToImmutable(),
        MovingShards = hosts.MovingShards,
        MisreplicatedShards = hosts.MisreplicatedShards,
        UnledShards = hosts.UnledShards,
        NextWorkerId = NextWorkerId,
        NextShardId = NextShardId,
        AssignmentsEpoch = AssignmentsEpoch,
        Idempotency = Idempotency.ToLedger(),
    };
}
