using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>The results of a replay.</summary>
internal sealed record ReplayReport
{
    /// <summary>The number of recorded calls that were played.</summary>
    public required int PlayedCalls { get; init; }

    /// <summary>The number of retries after a node was unavailable.</summary>
    public required int Retries { get; init; }

    /// <summary>The number of calls by method and status.</summary>
    public required ImmutableArray<(string Method, StatusCode Status, int Count)> Calls { get; init; }

    /// <summary>The nodes that were unavailable at the end.</summary>
    public required ImmutableArray<string> UnavailableNodes { get; init; }

    /// <summary>Every contract breach, in order.</summary>
    public required ImmutableArray<ContractBreach> Breaches { get; init; }
}
