namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Supports importing the state of another placement driver into an empty cluster.</summary>
internal sealed partial class PlacementDraft
{
    /// <summary>Removes all workers, rerankers, collections and shards.</summary>
    public void ClearButKeepCounters()
    {
        foreach (var shard in shards.Values.ToArray())
        {
            RemoveShard(shard);
        }

        foreach (var name in collections.Keys.ToArray())
        {
            RemoveCollection(name);
        }

        workers.Clear();
        workerIdsByRaftAddress.Clear();
        SearchOnlyWorkerIds = [];
        rerankers.Clear();
        rerankerIdsByGrpcAddress.Clear();
        ListSizes = default;
        hasChanges = true;
    }

    /// <summary>Raises the id counters above all imported ids, with a margin.</summary>
    /// <param name="idMargin">How far to raise the id counters beyond the highest imported ids.</param>
    /// <param name="assignmentsEpochMargin">By how much to raise the assignments epoch.</param>
    public void RaiseCountersAfterImport(ulong idMargin, ulong assignmentsEpochMargin)
    {
        var highestShardId = shards.Count == 0 ? 0 : shards.Keys.Max();
        var highestWorkerId = workers.Count == 0 ? 0 : workers.Keys.Max();
        var highestRerankerId = rerankers.Count == 0 ? 0 : rerankers.Keys.Max();

        // Suppose that the highest shard id is 40 and the margin is 100. The ids 41 to 140 are recorded as skipped, so
        // a shard with such an id counts as strange. Any id up to 40 that has no shard counts as deleted, and a worker
        // that still runs it may drop it.
        var firstSkippedId = highestShardId + 1;
        NextShardId = firstSkippedId + idMargin;
        SkippedShardIds = IdRange.Add(SkippedShardIds, firstSkippedId, end: NextShardId);

        NextWorkerId = highestWorkerId + 1 + idMargin;
        NextRerankerId = highestRerankerId + 1 + idMargin;
        AssignmentsEpoch += assignmentsEpochMargin;

        // The import has brought the state that the workers belong to.
        LostStateSigns = null;
        hasChanges = true;
    }
}
