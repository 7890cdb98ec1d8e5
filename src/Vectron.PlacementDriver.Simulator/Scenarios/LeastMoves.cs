using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Computes the minimum number of replica moves that lead to an even placement.</summary>
internal static class LeastMoves
{
    /// <summary>
    /// Every replica on an unusable worker must be replaced, and every usable worker must reach its even share. One
    /// move can serve both purposes, so the result is the larger of the two counts.
    /// </summary>
    /// <param name="before">The replica count by worker number before the first step.</param>
    /// <param name="usable">The workers that may hold replicas in the end.</param>
    public static int Between(ImmutableSortedDictionary<int, int> before, ImmutableSortedSet<int> usable)
    {
        var lost = before.Where(worker => !usable.Contains(worker.Key)).Sum(worker => worker.Value);
        var share = usable.IsEmpty ? 0 : before.Values.Sum() / usable.Count;
        var lacking = usable.Sum(number => Math.Max(0, share - before.GetValueOrDefault(number)));
        return Math.Max(lost, lacking);
    }
}
