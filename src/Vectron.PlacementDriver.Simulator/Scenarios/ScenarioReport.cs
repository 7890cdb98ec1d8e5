using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>The result of a scenario.</summary>
internal sealed record ScenarioReport
{
    /// <summary>The scenario that was played.</summary>
    public required Scenario Scenario { get; init; }

    /// <summary>Why the scenario failed, one message per reason; empty if it passed.</summary>
    public required ImmutableArray<string> MissedGoals { get; init; }

    /// <summary>Whether the failure is permanent: lost data, an unreadable vector or a contract breach.</summary>
    public required bool IsPermanentFailure { get; init; }

    /// <summary>Simulated time from the start of the run to its end.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>When the initial collections were ready and the steps began; zero if that never happened.</summary>
    public required TimeSpan ReadyAt { get; init; }

    /// <summary>Simulated time from the last step until the cluster reached its required final state; null if it never did.</summary>
    public required TimeSpan? TimeToHeal { get; init; }

    /// <summary>The number of shards at the end.</summary>
    public required int Shards { get; init; }

    /// <summary>The number of members added to groups after the initial collections were ready.</summary>
    public required int Moves { get; init; }

    /// <summary>
    /// The minimum number of moves needed to replace all replicas on unusable workers and spread the replicas evenly.
    /// </summary>
    public required int MinimumMoves { get; init; }

    /// <summary>Counts of the workers' actions.</summary>
    public required WorkerTally Tally { get; init; }

    /// <summary>The outcomes of the gateway's writes and reads.</summary>
    public required RequestTally Requests { get; init; }

    /// <summary>The outcomes of the writes that were sent immediately after a collection was created.</summary>
    public required RequestTally FirstWrites { get; init; }

    /// <summary>The outcomes of the gateway's single-shard searches.</summary>
    public required RequestTally Searches { get; init; }

    /// <summary>The outcomes of the gateway's fan-out searches.</summary>
    public required RequestTally FanOutSearches { get; init; }

    /// <summary>Invalid instructions from the driver.</summary>
    public required ImmutableArray<string> InvalidInstructions { get; init; }

    /// <summary>Responses that broke the contract.</summary>
    public required ImmutableArray<ContractBreach> Breaches { get; init; }

    /// <summary>The event log, with timestamps.</summary>
    public required ImmutableArray<string> EventLog { get; init; }
}
