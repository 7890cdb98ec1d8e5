using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>The results of a simulation.</summary>
internal sealed record SimulationReport
{
    /// <summary>The simulation's settings.</summary>
    public required SimulationOptions Options { get; init; }

    /// <summary>The number of this run's collections that other clients deleted.</summary>
    public required int CollectionsDeleted { get; init; }

    /// <summary>The number of shards in this run's collections at the end.</summary>
    public required int Shards { get; init; }

    /// <summary>The number of those shards that have a leader.</summary>
    public required int ShardsWithLeader { get; init; }

    /// <summary>The time until all shards had a leader; null if that never happened.</summary>
    public required TimeSpan? TimeToAllLeaders { get; init; }

    /// <summary>How evenly replicas are spread.</summary>
    public required PlacementSpread Spread { get; init; }

    /// <summary>Call counts and latencies.</summary>
    public required RunCounters Counters { get; init; }

    /// <summary>Counts of the workers' actions.</summary>
    public required WorkerTally Tally { get; init; }

    /// <summary>All contract violations, in the order in which they were found.</summary>
    public required ImmutableArray<ContractBreach> Breaches { get; init; }

    /// <summary>One message for each goal that was missed; empty if the run passed.</summary>
    public ImmutableArray<string> MissedGoals => [.. FindMissedGoals()];

    private IEnumerable<string> FindMissedGoals()
    {
        if (Counters.RegisteredWorkers < Options.Workers)
        {
            yield return $"only {Plural.Of(Counters.RegisteredWorkers, "worker")} registered";
        }

        if (Counters.CreatedCollections != Options.Collections)
        {
            yield return $"only {Plural.Of(Counters.CreatedCollections, "collection")} created";
        }

        var remainingCollections = Options.Collections - CollectionsDeleted;
        var expectedShards = remainingCollections * Math.Max(1, Counters.ShardsPerCollection);
        if (Shards != expectedShards)
        {
            yield return $"found {Plural.Of(Shards, "shard")}, expected {expectedShards}";
        }

        if (ShardsWithLeader != Shards)
        {
            yield return $"shards with a leader: only {ShardsWithLeader} of {Shards}";
        }

        var expectsLookups = Options.LookupsPerSecond != 0;
        if (expectsLookups && Counters.Lookups <= 0)
        {
            yield return "no lookup was answered";
        }

        if (Counters.WrongLookups != 0)
        {
            yield return $"{Plural.Of(Counters.WrongLookups, "lookup")} returned a wrong route";
        }

        if (!Breaches.IsEmpty)
        {
            yield return $"the driver violated its contract {Plural.Of(Breaches.Length, "time")}";
        }
    }
}
