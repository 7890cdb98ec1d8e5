using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Sends calls at a low, constant rate during a load test, to measure the latency that a client sees.</summary>
internal sealed class LatencyProbe : IAsyncDisposable
{
    private const double Percentile = 0.99;
    private const double FastCallThresholdMs = 20;
    private const int RequiredFastCalls = 20;

    private static readonly TimeSpan CallInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource stopSource;
    private readonly Task callLoops;
    private readonly List<double> heartbeatLatenciesMs = [];
    private readonly List<double> lookupLatenciesMs = [];
    private int refusedCount;

    private LatencyProbe(PlacementService.PlacementServiceClient client, CancellationToken cancellationToken)
    {
        stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        callLoops = Task.WhenAll(
            CallRepeatedlyAsync(heartbeatLatenciesMs, () => client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, OptionsWithDeadline).ResponseAsync),
            CallRepeatedlyAsync(lookupLatenciesMs, () => client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = "v" }, OptionsWithDeadline).ResponseAsync));
    }

    private static CallOptions OptionsWithDeadline => new(deadline: DateTime.UtcNow + CallTimeout);

    /// <summary>Starts the calls.</summary>
    public static LatencyProbe Start(PlacementService.PlacementServiceClient client, CancellationToken cancellationToken) => new(client, cancellationToken);

    /// <summary>Measures the time until twenty consecutive calls are answered quickly.</summary>
    public static async Task<TimeSpan> MeasureRecoveryAsync(PlacementService.PlacementServiceClient client, CancellationToken cancellationToken)
    {
        var totalStopwatch = Stopwatch.StartNew();
        for (var fastCalls = 0; fastCalls < RequiredFastCalls;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var callStopwatch = Stopwatch.StartNew();
            try
            {
                await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, OptionsWithDeadline);
                fastCalls = callStopwatch.Elapsed.TotalMilliseconds < FastCallThresholdMs ? fastCalls + 1 : 0;
            }
            catch (RpcException)
            {
                fastCalls = 0;
            }
        }

        return totalStopwatch.Elapsed;
    }

    /// <summary>Stops the calls and returns their results.</summary>
    public async Task<LatencyProbeReport> StopAsync()
    {
        await stopSource.CancelAsync();
        await callLoops;
        return new LatencyProbeReport(ComputeP99(heartbeatLatenciesMs), ComputeP99(lookupLatenciesMs), heartbeatLatenciesMs.Count + lookupLatenciesMs.Count, refusedCount);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopSource.Dispose();
    }

    private static double ComputeP99(List<double> milliseconds)
    {
        milliseconds.Sort();
        return milliseconds.Count == 0 ? 0 : milliseconds[(int)(milliseconds.Count * Percentile)];
    }

    private async Task CallRepeatedlyAsync<T>(List<double> latenciesMs, Func<Task<T>> call)
    {
        var calls = new List<Task>();
        using var timer = new PeriodicTimer(CallInterval);
        while (!stopSource.IsCancellationRequested)
        {
            calls.Add(CallAsync(latenciesMs, call));
            await timer.WaitForNextTickAsync();
        }

        await Task.WhenAll(calls);
    }

    private async Task CallAsync<T>(List<double> latenciesMs, Func<Task<T>> call)
    {
        var stopwatch = Stopwatch.StartNew();
        try
        {
            await call();
            lock (latenciesMs)
            {
                latenciesMs.Add(stopwatch.Elapsed.TotalMilliseconds);
            }
        }
        catch (RpcException)
        {
            Interlocked.Increment(ref refusedCount);
        }
    }
}
