using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// Refuses a collection that would start with too few replicas only because some workers are absent. The replicas that
/// they get on their return might stay empty for good. With full snapshots they do not, so a majority is enough.
/// </summary>
internal static class AbsentWorkerRule
{
    /// <summary>The workers that could hold a collection's replicas once they are all up.</summary>
    public static ImmutableArray<Worker> FindStaying(IPlacementState state, CollectionPlacement rules) =>
    [
        .. state.AllWorkers.Where(worker =>
            worker is { IsRetired: false, IsDraining: false, IsSearchOnly: false } && rules.Allows(worker)),
    ];

    /// <summary>Says why the collection has to wait; null if it need not.</summary>
    /// <param name="state">The state.</param>
    /// <param name="name">The collection's name.</param>
    /// <param name="rules">The collection's rules.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    /// <param name="present">The workers that would get the replicas now.</param>
    public static CodedMessage? FindRefusal(
        IPlacementState state,
        string name,
        CollectionPlacement rules,
        int replicationFactor,
        ImmutableArray<Worker> present)
    {
        if (state.FeatureLevel < Level12.FullFirstPlacement || present.Length >= replicationFactor)
        {
            return null;
        }

        // A cluster that simply has fewer workers has nobody to wait for.
        var staying = FindStaying(state, rules);
        if (staying.Length < replicationFactor)
        {
            return null;
        }

        var absent = staying.RemoveAll(worker => present.Any(other => other.Id == worker.Id));
        if (staying.All(worker => worker.HasFullSnapshots))
        {
            return FindAwaitedForMajority(state, replicationFactor, present.Length, absent) is { } awaited
                ? MessageCode.NoMajorityPresent.With(name, replicationFactor, present.Length, awaited.Id)
                : null;
        }

        return CopyProof.IsRequired(state)
            ? MessageCode.TooFewWorkersPresent.With(name, replicationFactor, present.Length, absent[0].Id)
            : null;
    }

    // Returns a suspect or silent worker if the majority is missing only because of such workers.
    private static Worker? FindAwaitedForMajority(
        IPlacementState state, int replicationFactor, int presentCount, ImmutableArray<Worker> absent)
    {
        var missingCount = (replicationFactor / 2) + 1 - presentCount;
        if (state.FeatureLevel < Level13.MajorityAtCreation || missingCount <= 0)
        {
            return null;
        }

        var awaited = absent.Where(worker => !worker.IsDown && (worker.IsSuspect || !worker.Healthy)).ToArray();
        return awaited.Length >= missingCount ? awaited[0] : null;
    }
}
