using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Chooses the workers among which new shards are placed. If too few workers are available, others fill the gap: those
/// that are suspect, are in maintenance or have hung replicas. A replica that is added later may never get the vectors.
/// </summary>
internal static class InitialWorkers
{
    /// <summary>Returns the workers to use. If they are fewer than the replication factor, each gets every shard.</summary>
    /// <param name="state">The state.</param>
    /// <param name="eligible">The eligible workers that satisfy the rules: maybe suspect, never in maintenance.</param>
    /// <param name="rules">The collection's rules.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    public static ImmutableArray<Worker> Choose(
        IPlacementState state, ImmutableArray<Worker> eligible, CollectionPlacement rules, int replicationFactor)
    {
        if (state.FeatureLevel < Level5.FirstPlacement)
        {
            return FrequentRestartDecider.PreferStableWorkers(state, eligible, replicationFactor);
        }

        var unsuspected = eligible.RemoveAll(worker => worker.IsSuspect);
        if (unsuspected.Length >= replicationFactor)
        {
            return FrequentRestartDecider.PreferStableWorkers(state, unsuspected, replicationFactor);
        }

        var fallbacks = FindFallbacks(state, eligible, rules);
        var startableFirst = FillWithFallbacks(state, unsuspected, fallbacks, replicationFactor);
        var canAnyStart = startableFirst.Exists(CanStart);
        if (!canAnyStart)
        {
            // Use the eligible workers although they are all suspect. They have probably not all crashed, and no other
            // choice would start the shards sooner.
            return eligible;
        }

        return KeepStartableMajority(startableFirst);
    }

    // Whether the worker can start a new shard right now. An eligible worker can, unless it is suspect.
    private static bool CanStart(Worker worker) => worker is { IsServing: true, IsSuspect: false };

    private static List<Worker> FindFallbacks(
        IPlacementState state, ImmutableArray<Worker> eligible, CollectionPlacement rules)
    {
        var suspects = eligible.Where(worker => worker.IsSuspect);
        var recovering = rules.Filter(FindRecovering(state));
        return [.. suspects, .. recovering];
    }

    // The workers that would be eligible if their maintenance were over, and none of their replicas hung. Replicas that
    // can elect no leader may count as hung, although their worker can start other shards.
    private static ImmutableArray<Worker> FindRecovering(IPlacementState state)
    {
        var context = new PlacementContext(state);
        var acceptsHungReplicas = state.FeatureLevel >= Level10.ImpairedFallbacks;
        var excluded = state.AllWorkers.Where(worker => worker.IsInMaintenance || worker.HasHungReplicas);
        return [.. excluded.Where(worker => !worker.IsDown && IsEligibleAfterwards(worker))];

        bool IsEligibleAfterwards(Worker worker)
        {
            var recovered = acceptsHungReplicas ? worker with { HungShards = null } : worker;
            if (worker.IsInMaintenance)
            {
                recovered = recovered with { MaintenanceUntilUnixMs = 0, Healthy = true, State = WorkerState.Ready };
            }

            return DeciderChain.EvaluateWorker(new PlacementRequest(context, recovered)) == Verdict.Yes;
        }
    }

    // Appends the best fallbacks to the unsuspected workers, up to the replication factor. So the workers that can
    // start come first in the result.
    private static List<Worker> FillWithFallbacks(
        IPlacementState state, ImmutableArray<Worker> unsuspected, List<Worker> fallbacks, int replicationFactor)
    {
        var chosen = unsuspected.ToList();
        while (chosen.Count < replicationFactor && fallbacks.Count > 0)
        {
            var next = ChooseFallback(fallbacks, chosen, state.FeatureLevel);
            chosen.Add(next);
            fallbacks.Remove(next);
        }

        return chosen;
    }

    // The best fallback is still serving, so it can start the shards, and has no hung replicas. Next comes a silent
    // worker in maintenance, which is expected back. Last comes a suspect worker, which may have crashed.
    private static Worker ChooseFallback(List<Worker> fallbacks, List<Worker> chosen, int featureLevel)
    {
        var byZone = LocationComparer.ByZone(featureLevel);
        return fallbacks
            .OrderByDescending(CanStart)
            .ThenBy(worker => worker.HasHungReplicas)
            .ThenByDescending(worker => worker.IsInMaintenance)
            .ThenBy(CountChosenInSameZone)
            .ThenBy(CountChosenOnSameHost)
            .ThenBy(worker => worker.Shards.Count)
            .ThenBy(worker => worker.Id)
            .First();

        int CountChosenInSameZone(Worker worker) =>
            chosen.Count(other => byZone.Compare(other.Location, worker.Location) == 0);

        int CountChosenOnSameHost(Worker worker) =>
            HostName.IsFailureDomain(featureLevel) ? chosen.Count(other => HostName.IsShared(other, worker)) : 0;
    }

    // A group starts only with a majority. So if only two of five workers can start, keep those two and one more.
    private static ImmutableArray<Worker> KeepStartableMajority(List<Worker> startableFirst)
    {
        var startableCount = startableFirst.Count(CanStart);
        var maxOtherCount = startableCount - 1;
        return [.. startableFirst.Take(startableCount + maxOtherCount).OrderBy(worker => worker.Id)];
    }
}
