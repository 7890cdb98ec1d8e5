using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Workers;

/// <summary>Finds the collections that have shards on a worker.</summary>
public static class WorkerCollections
{
    /// <summary>
    /// Returns the collection names in ordinal order, without deleted collections. The cost depends only on the number
    /// of shards that the worker hosts.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="worker">A worker from that snapshot.</param>
    public static ImmutableArray<string> GetNames(PlacementSnapshot snapshot, Worker worker)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var id in worker.Shards)
        {
            if (snapshot.Shards[id] is { Retiring: false } shard)
            {
                names.Add(shard.Collection);
            }
        }

        return [.. names];
    }
}
