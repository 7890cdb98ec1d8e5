using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>The results of a replay.</summary>
internal sealed record ReplayReport
{
    /// <summary>The number of recorded calls that were played.</summary>
    public required int Played { get; init; }

    /// <summary>The number of retries after a node was unavailable.</summary>
    public required int Repetitions { get; init; }

    /// <summary>How long it took.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>Every status received, by method.</summary>
    public required ImmutableArray<(string Method, StatusCode Status, int Count)> Calls { get; init; }

    /// <summary>The nodes that were unavailable at the end.</summary>
    public required ImmutableArray<string> UnavailableNodes { get; init; }

    /// <summary>Every breach, in order.</summary>
    public required ImmutableArray<ContractBreach> Breaches { get; init; }

    /// <summary>Index and hash of each node, if requested.</summary>
    public required ImmutableArray<NodeState> States { get; init; }
}
