using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Computes the minimum number of replica moves that lead to an even placement.</summary>
internal static class MinimumMoves
{
    /// <summary>
    /// Counts the moves needed to replace every replica on an unusable worker, and the moves needed to bring every
    /// usable worker up to its even share. One move can serve both purposes, so the result is the larger count.
    /// </summary>
    /// <param name="initialReplicaCounts">
    /// How many replicas each worker held before the scenario's first step. The key is the worker's number.
    /// </param>
    /// <param name="usableWorkers">The workers that may hold replicas at the end.</param>
    public static int Compute(ImmutableSortedDictionary<int, int> initialReplicaCounts, ImmutableSortedSet<int> usableWorkers)
    {
        var unusableWorkers = initialReplicaCounts.Keys.Except(usableWorkers);
        var replicasToReplace = unusableWorkers.Sum(number => initialReplicaCounts[number]);
        if (usableWorkers.IsEmpty)
        {
            return replicasToReplace;
        }

        var evenShare = initialReplicaCounts.Values.Sum() / usableWorkers.Count;
        var shortfall = 0;
        foreach (var number in usableWorkers)
        {
            var replicaCount = initialReplicaCounts.GetValueOrDefault(number);
            shortfall += Math.Max(0, evenShare - replicaCount);
        }

        return Math.Max(replicasToReplace, shortfall);
    }
}
