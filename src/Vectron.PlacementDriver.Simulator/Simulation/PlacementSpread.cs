using System.Collections.Immutable;
using Vectron.PlacementDriver.Client.Routes;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>How evenly replicas are spread over workers.</summary>
/// <param name="FewestReplicas">The lowest replica count of any worker.</param>
/// <param name="MaxReplicas">The highest replica count of any worker.</param>
/// <param name="FewestSets">The lowest number of distinct replica sets among the shards of any one collection.</param>
internal sealed record PlacementSpread(int FewestReplicas, int MaxReplicas, int FewestSets)
{
    /// <summary>Computes the spread of the given collections.</summary>
    /// <param name="workers">gRPC addresses of all workers, including those without a replica.</param>
    /// <param name="collections">The collections' routes.</param>
    public static PlacementSpread Of(IEnumerable<string> workers, IEnumerable<CollectionRoutes> collections)
    {
        var replicas = workers.ToDictionary(worker => worker, _ => 0, StringComparer.Ordinal);
        var sets = ImmutableArray.CreateBuilder<int>();
        foreach (var collection in collections)
        {
            foreach (var address in collection.Shards.SelectMany(shard => shard.ReplicaAddresses))
            {
                replicas[address] = replicas.GetValueOrDefault(address) + 1;
            }

            sets.Add(collection.Shards
                .Select(shard => string.Join(' ', shard.ReplicaAddresses.Order(StringComparer.Ordinal)))
                .Distinct(StringComparer.Ordinal).Count());
        }

        return new PlacementSpread(
            replicas.Values.DefaultIfEmpty().Min(),
            replicas.Values.DefaultIfEmpty().Max(),
            sets.DefaultIfEmpty().Min());
    }
}
