using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks which collections are listed.</summary>
internal sealed class CollectionListCheck : IContractCheck
{
    public string Name => "collection-list";

    public string Rule => "ListCollections shows each existing collection exactly once, and nothing else.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Response is not ListCollectionsResponse response)
        {
            yield break;
        }

        foreach (var (name, count) in response.Collections.CountBy(name => name))
        {
            if (count > 1)
            {
                yield return $"'{name}' is listed {count} times";
            }
        }

        foreach (var name in cluster.Collections.Keys)
        {
            if (cluster.IsUncertain(name))
            {
                continue;
            }

            var exists = cluster.FindCertainCollection(name) is not null;
            var isListed = response.Collections.Contains(name);
            if (exists && !isListed)
            {
                yield return $"'{name}' is missing";
            }
            else if (!exists && isListed)
            {
                yield return $"'{name}' is listed after its deletion";
            }
        }

        foreach (var name in response.Collections.Where(name => !cluster.Collections.ContainsKey(name)))
        {
            yield return $"'{name}' is listed but was never created";
        }
    }
}
