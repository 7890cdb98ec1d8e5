using System.Collections.Immutable;
using System.Text.Json;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>Polls the nodes for their state index and hash until all reachable nodes are at the same index.</summary>
internal sealed class NodeStateReader(HttpClient http, TimeProvider time)
{
    private static readonly TimeSpan ConvergenceTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Reads every node's state.</summary>
    /// <param name="addresses">host:port of each node's HTTP listener.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>
    /// One state per address, in the same order. The states of all reachable nodes have the same index, unless those
    /// nodes did not converge in time.
    /// </returns>
    public async Task<ImmutableArray<NodeState>> ReadAsync(
        ImmutableArray<string> addresses, CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        while (true)
        {
            var states = await Task.WhenAll(addresses.Select(address => ReadNodeAsync(address, cancellationToken)));
            var distinctIndexes = states.Where(state => state.WasRead).Select(state => state.Index).Distinct();
            var haveConverged = distinctIndexes.Count() <= 1;
            if (haveConverged || time.GetElapsedTime(startTimestamp) > ConvergenceTimeout)
            {
                return [.. states];
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task<NodeState> ReadNodeAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            var text = await http.GetStringAsync(new Uri($"http://{address}/debug/state"), cancellationToken);
            using var document = JsonDocument.Parse(text);
            var index = document.RootElement.GetProperty("stateIndex").GetInt64();
            var stateHash = document.RootElement.GetProperty("stateHash").GetString() ?? "";
            return new NodeState(address, index, stateHash);
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or KeyNotFoundException
            or InvalidOperationException or FormatException)
        {
            return NodeState.Unreadable(address, failure.Message);
        }
        catch (TaskCanceledException failure) when (!cancellationToken.IsCancellationRequested)
        {
            // The HTTP request timed out.
            return NodeState.Unreadable(address, failure.Message);
        }
    }
}
