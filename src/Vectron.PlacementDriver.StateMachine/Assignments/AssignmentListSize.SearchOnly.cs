using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>Measures the list of the search-only workers, which has every shard of the cluster.</summary>
public static partial class AssignmentListSize
{
    /// <summary>Finds a healthy search-only worker whose list would become too long with a new collection.</summary>
    /// <returns>The worker; null if there is none, or the list has room.</returns>
    internal static Worker? FindSearchOnlyWorkerOverLimit(
        IPlacementState state, string collection, IEnumerable<ImmutableArray<ulong>> replicaSets)
    {
        var worker = state.AllWorkers.FirstOrDefault(each => each is { IsSearchOnly: true, Healthy: true });
        if (worker is null)
        {
            return null;
        }

        var addedBytes = replicaSets.Sum(replicas => EstimateSearchOnlyEntry(collection, replicas));
        return HasSearchOnlyListRoom(state, addedBytes) ? null : worker;
    }

    /// <summary>Whether the list stays within <see cref="MaxBytes"/> if it grows by so many bytes.</summary>
    internal static bool HasSearchOnlyListRoom(IPlacementState state, long addedBytes) =>
        state.FeatureLevel < Level12.AnswerLimits || state.GetSearchOnlyListBytes() + addedBytes <= MaxBytes;

    /// <summary>An upper bound for a shard's entry, which has neither addresses nor node ids.</summary>
    internal static long EstimateSearchOnlyEntry(string collection, ImmutableArray<ulong> replicas) =>
        EstimateEntry(CountJsonBytes(collection), replicas.Length, addressBytes: 0);
}
