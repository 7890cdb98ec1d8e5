using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <content>Simulates faults of the worker's store, its connections and its searches.</content>
public sealed partial class LiveWorker
{
    /// <summary>Runs an action that writes, and then drops its writes from the store. Nobody notices that.</summary>
    internal void LoseWritesOf(Action write)
    {
        var countsBefore = WithLock(() => worker.RunningShards.ToDictionary(id => id, groups.GetWriteCount));
        write();
        foreach (var (shardId, countBefore) in countsBefore)
        {
            groups.LoseWrites(shardId, Id, groups.GetWriteCount(shardId) - countBefore);
        }
    }

    /// <summary>Drops one vector from the store, as happens when a worker stops before flushing.</summary>
    public void LoseVector(string vectorId)
    {
        lock (stateLock)
        {
            foreach (var shardId in worker.Disk.Directories.Keys)
            {
                groups.LoseVector(shardId, Id, KeyHash.Of(vectorId));
            }
        }
    }

    /// <summary>
    /// Sets the share of the stored vectors that searches can find. A real worker's index can lose most vectors in a
    /// restart, while its store keeps them all.
    /// </summary>
    public void SetIndexedPercent(int percent)
    {
        lock (stateLock)
        {
            endpoint.IndexedPercent = percent;
        }
    }

    /// <summary>Sets the vectors that searches skip, as a real worker skips those of its older segments.</summary>
    public void SkipInSearches(IEnumerable<string> vectorIds)
    {
        lock (stateLock)
        {
            endpoint.SkippedIds = [.. vectorIds];
        }
    }

    /// <summary>
    /// Switches later searches to the dot product for the metric "dot". The real worker uses the Euclidean distance
    /// instead.
    /// </summary>
    public void ComputeDotProducts()
    {
        lock (stateLock)
        {
            endpoint.ComputesDotProducts = true;
        }
    }

    /// <summary>Crashes the worker during each search that matches. The caller's connection breaks.</summary>
    public void CrashDuringSearch(Func<SearchRequest, bool> isFatal)
    {
        lock (stateLock)
        {
            endpoint.IsFatal = isFatal;
        }
    }

    /// <summary>
    /// Simulates a bug of the current Vectron worker: once a vector was deleted from a shard, each search of that shard
    /// crashes the worker. A restart does not help.
    /// </summary>
    public void CrashAfterDeletes() => CrashDuringSearch(request => groups.HasDeletion(request.ShardId));

    /// <summary>
    /// Cuts the worker off from its groups, or reconnects it. The driver notices, because the heartbeats continue and
    /// name no leader.
    /// </summary>
    public void SetIsolated(bool isIsolated)
    {
        lock (stateLock)
        {
            worker.SetIsolated(isIsolated);
        }
    }

    /// <summary>
    /// Runs an action while the worker is cut off from its groups, unnoticed by the driver. Unlike with
    /// <see cref="SetIsolated"/>, no heartbeat is sent meanwhile.
    /// </summary>
    public async Task RunCutOffAsync(Action action)
    {
        await heartbeatLock.WaitAsync();
        try
        {
            var shardIds = WithLock(() => worker.RunningShards.ToArray());
            Array.ForEach(shardIds, shardId => groups.Stop(shardId, Id));
            action();
            Array.ForEach(shardIds, shardId => groups.Start(shardId, Id));
        }
        finally
        {
            heartbeatLock.Release();
        }
    }
}
