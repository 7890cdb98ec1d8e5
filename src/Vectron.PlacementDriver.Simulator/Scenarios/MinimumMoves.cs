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
        var replicasToReplace = initialReplicaCounts.Where(worker => !usableWorkers.Contains(worker.Key)).Sum(worker => worker.Value);
        var evenShare = usableWorkers.IsEmpty ? 0 : initialReplicaCounts.Values.Sum() / usableWorkers.Count;
        var shortfall = usableWorkers.Sum(number => Math.Max(0, evenShare - initialReplicaCounts.GetValueOrDefault(number)));
        return Math.Max(replicasToReplace, shortfall);
    }
}
