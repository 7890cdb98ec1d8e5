using System.Collections.Immutable;
using Vectron.PlacementDriver.Client.Routes;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>How evenly replicas are spread over workers.</summary>
/// <param name="MinReplicas">The lowest replica count of any worker.</param>
/// <param name="MaxReplicas">The highest replica count of any worker.</param>
/// <param name="MinDistinctReplicaSets">
/// The lowest number of distinct replica sets in any collection. A replica set is the set of workers that hold one
/// shard.
/// </param>
internal sealed record PlacementSpread(int MinReplicas, int MaxReplicas, int MinDistinctReplicaSets)
{
    /// <summary>Computes the spread of the given collections.</summary>
    /// <param name="workerAddresses">gRPC addresses of all workers, including those without a replica.</param>
    /// <param name="collections">The collections' routes.</param>
    public static PlacementSpread Of(IEnumerable<string> workerAddresses, IEnumerable<CollectionRoutes> collections)
    {
        var replicaCounts = workerAddresses.ToDictionary(worker => worker, _ => 0, StringComparer.Ordinal);
        var replicaSetCounts = ImmutableArray.CreateBuilder<int>();
        foreach (var collection in collections)
        {
            foreach (var address in collection.Shards.SelectMany(shard => shard.ReplicaAddresses))
            {
                replicaCounts[address] = replicaCounts.GetValueOrDefault(address) + 1;
            }

            replicaSetCounts.Add(CountDistinctReplicaSets(collection));
        }

        return new PlacementSpread(
            MinReplicas: replicaCounts.Values.DefaultIfEmpty(0).Min(),
            MaxReplicas: replicaCounts.Values.DefaultIfEmpty(0).Max(),
            MinDistinctReplicaSets: replicaSetCounts.DefaultIfEmpty(0).Min());
    }

    private static int CountDistinctReplicaSets(CollectionRoutes collection)
    {
        var replicaSets = new HashSet<string>(StringComparer.Ordinal);
        foreach (var shard in collection.Shards)
        {
            var sortedAddresses = shard.ReplicaAddresses.Order(StringComparer.Ordinal);
            replicaSets.Add(string.Join(' ', sortedAddresses));
        }

        return replicaSets.Count;
    }
}
