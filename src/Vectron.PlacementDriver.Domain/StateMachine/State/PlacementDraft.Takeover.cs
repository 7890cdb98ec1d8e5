namespace Vectron.PlacementDriver.Domain;

/// <summary>Supports importing the state of another placement driver into an empty cluster.</summary>
internal sealed partial class PlacementDraft
{
    /// <summary>Removes all workers, rerankers, collections and shards that an interrupted import left behind.</summary>
    public void Clear()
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
        hasChanges = true;
    }

    /// <summary>
    /// Raises the id counters above all imported ids, with a margin. Also ends the freeze that holds the cluster
    /// between the parts of an import.
    /// </summary>
    /// <param name="idMargin">How far to raise the id counters beyond the highest imported ids.</param>
    /// <param name="assignmentsEpochMargin">By how much to raise the assignments epoch.</param>
    public void RaiseCountersAfterImport(ulong idMargin, ulong assignmentsEpochMargin)
    {
        var highestShardId = shards.Count == 0 ? 0 : shards.Keys.Max();
        var highestWorkerId = workers.Count == 0 ? 0 : workers.Keys.Max();
        var highestRerankerId = rerankers.Count == 0 ? 0 : rerankers.Keys.Max();

        // Suppose that the highest shard id is 40 and the margin is 100. The counter first rises to 41, so any id up to
        // 40 that has no shard counts as deleted, and a worker that still runs it may drop it.
        NextShardId = highestShardId + 1;

        // LeaveFreeze then raises the counter from 41 to 141, and records the ids 41 to 140 as skipped. A shard with
        // such an id counts as strange instead of deleted.
        LeaveFreeze(
            nextWorkerId: highestWorkerId + 1 + idMargin,
            nextShardId: NextShardId + idMargin,
            assignmentsEpochMargin,
            discardsLostShards: false);
        NextRerankerId = highestRerankerId + 1 + idMargin;
    }
}
