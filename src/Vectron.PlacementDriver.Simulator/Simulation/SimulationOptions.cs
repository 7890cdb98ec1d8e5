using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>The settings of a simulation.</summary>
internal sealed record SimulationOptions
{
    /// <summary>The addresses of the driver's nodes.</summary>
    public required ImmutableArray<string> Addresses { get; init; }

    /// <summary>The number of simulated workers, at least 1.</summary>
    public int Workers { get; init; } = 3;

    /// <summary>The number of collections that the first gateway creates.</summary>
    public int Collections { get; init; } = 1;

    /// <summary>The number of shards to ask for in each collection; 0 leaves that to the cluster's setting.</summary>
    public int RequestedShardsPerCollection { get; init; }

    /// <summary>The expected number of shards per collection; 0 for as many as the first one gets.</summary>
    public int ExpectedShardsPerCollection { get; init; }

    /// <summary>The number of components in each vector.</summary>
    public int Dimension { get; init; } = 128;

    /// <summary>How long the run lasts, registration included.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The random seed. The same seed produces the same names and leader elections.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>The time between a worker's heartbeats.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The number of gateways that look up vectors.</summary>
    public int Gateways { get; init; } = 1;

    /// <summary>The total lookups per second across all gateways.</summary>
    public int LookupsPerSecond { get; init; } = 50;

    /// <summary>Whether each worker and gateway chooses its node as Vectron's do, instead of using the client library.</summary>
    public bool Probes { get; init; }

    /// <summary>When one worker is killed permanently; null for never.</summary>
    public TimeSpan? KillWorkerAt { get; init; }

    /// <summary>When every worker's process restarts; null for never.</summary>
    public TimeSpan? RestartWorkersAt { get; init; }

    /// <summary>
    /// Returns a worker's profile. The addresses include the seed, so runs with different seeds do not collide.
    /// </summary>
    /// <param name="number">The worker's 1-based number.</param>
    public WorkerProfile CreateWorkerProfile(int number) =>
        new($"worker-{number}.seed-{Seed}.simulated:6201", $"worker-{number}.seed-{Seed}.simulated:7201")
        {
            SupportsRejoin = true,
        };

    /// <summary>The name of one of this run's collections. Runs with different seeds do not collide.</summary>
    /// <param name="number">The collection's 0-based number.</param>
    public string GetCollectionName(int number) => $"simulated-{Seed}-{number}";
}
