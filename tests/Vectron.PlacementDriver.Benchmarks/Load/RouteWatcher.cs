using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>A simulated gateway that asks for a collection's routes ten times a second, without waiting for earlier answers.</summary>
internal sealed class RouteWatcher(IEnumerable<string> addresses, string collection) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // A shorter pause between two answers is normal.
    private static readonly TimeSpan MinOutage = 2 * Interval;

    private readonly ProbingClient client = ProbingClient.ForGateway(addresses, TimeProvider.System);

    /// <summary>The number of TCP connections opened so far.</summary>
    public int ConnectionCount => client.ConnectionCount;

    /// <summary>Calls for the given time.</summary>
    /// <returns>For how many seconds calls failed or waited, and for how many they got stale answers.</returns>
    public async Task<(double Failing, double Stale)> WatchAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var timer = new PeriodicTimer(Interval);
        var stopwatch = Stopwatch.StartNew();
        var calls = new List<Task<(TimeSpan Time, bool IsStale)?>>();
        do
        {
            calls.Add(CallAsync(stopwatch, stop.Token));
        }
        while (await timer.WaitForNextTickAsync(cancellationToken) && stopwatch.Elapsed < duration);

        await stop.CancelAsync();
        var answers = (await Task.WhenAll(calls)).OfType<(TimeSpan Time, bool IsStale)>().Append((Time: stopwatch.Elapsed, IsStale: false)).OrderBy(answer => answer.Time);
        var (failing, stale, previous) = (TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero);
        foreach (var (time, isStale) in answers)
        {
            var pause = time - previous;
            failing += pause > MinOutage ? pause : TimeSpan.Zero;
            stale += pause <= MinOutage && isStale ? pause : TimeSpan.Zero;
            previous = time;
        }

        return (failing.TotalSeconds, stale.TotalSeconds);
    }

    /// <inheritdoc/>
    public void Dispose() => client.Dispose();

    private async Task<(TimeSpan Time, bool IsStale)?> CallAsync(Stopwatch stopwatch, CancellationToken cancellationToken)
    {
        try
        {
            var (_, isStale) = await client.CallAsync<GetCollectionStatusResponse>("GetCollectionStatus", new GetCollectionStatusRequest { Name = collection }, cancellationToken);
            return (stopwatch.Elapsed, isStale);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            return null;
        }
    }
}
