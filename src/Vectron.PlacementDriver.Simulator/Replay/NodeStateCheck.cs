using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>Compares the nodes' states.</summary>
internal static class NodeStateCheck
{
    /// <summary>Returns the differences between the nodes that answered. Nodes that are down are ignored.</summary>
    public static IEnumerable<ContractBreach> FindBreaches(ImmutableArray<NodeState> states)
    {
        var reachableStates = states.Where(state => state.WasRead).ToArray();
        var distinctIndexes = reachableStates.Select(state => state.Index).Distinct();
        if (distinctIndexes.Count() > 1)
        {
            yield return new ContractBreach(
                "state-index",
                "Idle nodes reach the same log index.",
                string.Join(", ", reachableStates.Select(state => $"{state.HttpAddress} at {state.Index}")),
                "at the end");
        }

        foreach (var sameIndex in reachableStates.GroupBy(state => state.Index))
        {
            var distinctHashes = sameIndex.Select(state => state.StateHash).Distinct(StringComparer.Ordinal);
            if (distinctHashes.Count() > 1)
            {
                yield return new ContractBreach(
                    "state-hash",
                    "All nodes hold the same state at the same log index.",
                    string.Join(", ", sameIndex.Select(state => $"{state.HttpAddress} {state.StateHash}")),
                    $"index {sameIndex.Key}");
            }
        }
    }
}
