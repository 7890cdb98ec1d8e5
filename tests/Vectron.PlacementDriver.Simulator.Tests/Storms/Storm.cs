using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>A cluster with jobs for the driver, and faults that wait for the phases of those jobs.</summary>
internal sealed record Storm
{
    /// <summary>The workers and their data. Its steps are the jobs and the load.</summary>
    public required Scenario Cluster { get; init; }

    /// <summary>The driver's settings from the start.</summary>
    public ImmutableSortedDictionary<string, long> Settings { get; init; } =
        ImmutableSortedDictionary<string, long>.Empty;

    /// <summary>Whether and how often the operator scrubs without being asked.</summary>
    public OperatorHabit Operator { get; init; }

    /// <summary>The faults, of which each waits for the one before it.</summary>
    public ImmutableArray<AimedFault> Faults { get; init; } = [];

    /// <summary>
    /// The cluster's feature level; null for the newest. A lower one shows what the last release decided.
    /// </summary>
    public int? FeatureLevel { get; init; }
}
