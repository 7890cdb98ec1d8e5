using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Workers;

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

    /// <summary>Every breach, in order.</summary>
    public required ImmutableArray<ContractBreach> Breaches { get; init; }

    /// <summary>Goals that were missed, each a sentence; empty when the run passed.</summary>
    public ImmutableArray<string> Missed
    {
        get
        {
            var missed = ImmutableArray.CreateBuilder<string>();
            var expected = (Options.Collections - CollectionsDeleted) * Options.ShardsExpected;
            Expect(Counters.Registered >= Options.Workers, $"only {Counters.Registered} workers registered");
            Expect(Counters.Collections == Options.Collections, $"only {Counters.Collections} collections created");
            Expect(Shards == expected, $"there are {Shards} shards, expected {expected}");
            Expect(ShardsWithLeader == Shards, $"only {ShardsWithLeader} of {Shards} shards have a leader");
            Expect(Counters.Lookups > 0 || Options.LookupsPerSecond == 0, "no lookup was answered");
            Expect(Counters.Wrong == 0, $"{Counters.Wrong} lookups were answered wrongly");
            Expect(Breaches.IsEmpty, $"the contract was broken {Breaches.Length} time(s)");
            return missed.ToImmutable();

            void Expect(bool holds, string sentence)
            {
                if (!holds)
                {
                    missed.Add(sentence);
                }
            }
        }
    }
}
