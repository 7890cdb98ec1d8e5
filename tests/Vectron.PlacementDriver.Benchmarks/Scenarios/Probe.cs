using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Makes a few calls at a constant rate during a load test, to measure what a caller sees.</summary>
internal sealed class Probe : IAsyncDisposable
{
    private const double Percentile = 0.99;
    private const double FastCallMs = 20;
    private const int RequiredFastCalls = 20;

    private static readonly TimeSpan CallInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource stopping;
    private readonly Task running;
    private readonly List<double> heartbeats = [];
    private readonly List<double> lookups = [];
    private int refused;

    private Probe(PlacementService.PlacementServiceClient client, CancellationToken cancellationToken)
    {
        stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        running = Task.WhenAll(
            CallRepeatedlyAsync(heartbeats, () => client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, WithDeadline).ResponseAsync),
            CallRepeatedlyAsync(lookups, () => client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = "v" }, WithDeadline).ResponseAsync));
    }

    private static CallOptions WithDeadline => new(deadline: DateTime.UtcNow + CallTimeout);

    /// <summary>Starts the calls.</summary>
    public static Probe Start(PlacementService.PlacementServiceClient client, CancellationToken cancellationToken) => new(client, cancellationToken);

    /// <summary>Measures the time until twenty consecutive calls are answered quickly.</summary>
    public static async Task<TimeSpan> MeasureRecoveryAsync(PlacementService.PlacementServiceClient client, CancellationToken cancellationToken)
    {
        var start = Stopwatch.StartNew();
        for (var fastCalls = 0; fastCalls < RequiredFastCalls;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var call = Stopwatch.StartNew();
            try
            {
                await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, WithDeadline);
                fastCalls = call.Elapsed.TotalMilliseconds < FastCallMs ? fastCalls + 1 : 0;
            }
            catch (RpcException)
            {
                fastCalls = 0;
            }
        }

        return start.Elapsed;
    }

    /// <summary>Stops the calls and returns their results.</summary>
    public async Task<ProbeReport> StopAsync()
    {
        await stopping.CancelAsync();
        await running;
        return new ProbeReport(P99(heartbeats), P99(lookups), heartbeats.Count + lookups.Count, refused);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopping.Dispose();
    }

    private static double P99(List<double> milliseconds)
    {
        milliseconds.Sort();
        return milliseconds.Count == 0 ? 0 : milliseconds[(int)(milliseconds.Count * Percentile)];
    }

    private async Task CallRepeatedlyAsync<T>(List<double> answered, Func<Task<T>> call)
    {
        var calls = new List<Task>();
        using var pace = new PeriodicTimer(CallInterval);
        while (!stopping.IsCancellationRequested)
        {
            calls.Add(CallAsync(answered, call));
            await pace.WaitForNextTickAsync();
        }

        await Task.WhenAll(calls);
    }

    private async Task CallAsync<T>(List<double> answered, Func<Task<T>> call)
    {
        var watch = Stopwatch.StartNew();
        try
        {
            await call();
            lock (answered)
            {
                answered.Add(watch.Elapsed.TotalMilliseconds);
            }
        }
        catch (RpcException)
        {
            Interlocked.Increment(ref refused);
        }
    }
}
