using Grpc.Core;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>Counts calls by RPC and status code.</summary>
internal sealed class CallCounts
{
    private readonly SortedDictionary<(string Method, StatusCode Status), int> counts = [];

    /// <summary>The number of retries after a node was unavailable.</summary>
    public int Retries { get; private set; }

    /// <summary>All counts, ordered by method and then by status.</summary>
    public IEnumerable<(string Method, StatusCode Status, int Count)> All =>
        counts.Select(count => (count.Key.Method, count.Key.Status, count.Value));

    public void Add(string method, StatusCode status) =>
        counts[(method, status)] = counts.GetValueOrDefault((method, status)) + 1;

    public void AddRetry() => Retries++;
}
