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

    /// <summary>Why it failed, each reason as a sentence; empty if it passed.</summary>
    public required ImmutableArray<string> Missed { get; init; }

    /// <summary>Whether something happened that waiting cannot fix: data lost, a vector that cannot be read, a broken contract.</summary>
    public required bool Broke { get; init; }

    /// <summary>Simulated time from the first start to the end.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>When the first collections were ready and the time of the steps began; zero if they never were.</summary>
    public required TimeSpan Stood { get; init; }

    /// <summary>Simulated time from the last step until the cluster reached its required final state; null if it never did.</summary>
    public required TimeSpan? Healed { get; init; }

    /// <summary>Shards at the end.</summary>
    public required int Shards { get; init; }

    /// <summary>Members added to groups since the first collections were ready.</summary>
    public required int Moves { get; init; }

    /// <summary>The minimum number of moves to a placement as complete and even as the final one.</summary>
    public required int LeastMoves { get; init; }

    /// <summary>What the workers did.</summary>
    public required WorkerTally Tally { get; init; }

    /// <summary>The outcomes of the gateway's writes and reads.</summary>
    public required RequestTally Requests { get; init; }

    /// <summary>The outcomes of its searches of one shard.</summary>
    public required RequestTally Searches { get; init; }

    /// <summary>The outcomes of its fan-out searches.</summary>
    public required RequestTally FanOuts { get; init; }

    /// <summary>Orders that the driver should not have given.</summary>
    public required ImmutableArray<string> Problems { get; init; }

    /// <summary>Answers that broke the contract.</summary>
    public required ImmutableArray<ContractBreach> Breaches { get; init; }

    /// <summary>What happened when.</summary>
    public required ImmutableArray<string> Narration { get; init; }
}
