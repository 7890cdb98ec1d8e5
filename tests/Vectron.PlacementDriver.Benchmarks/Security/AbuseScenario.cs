using System.Diagnostics;
using System.Globalization;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Abuse;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Security;

/// <summary>
/// Runs each attack from the test suite against a real process, on four connections for a few seconds. Reports the
/// process's memory use, and the latency that a well-behaved client sees.
/// </summary>
internal static class AbuseScenario
{
    private const int AttackerCount = 4;

    public static async Task RunAsync(int seconds)
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        var grpcAddress = new Uri($"http://{node.Addresses.Grpc}");
        var httpAddress = new Uri($"http://{node.Addresses.Http}");
        var duration = TimeSpan.FromSeconds(seconds);

        // The first measurement is only a warm-up.
        _ = await MeasureLatencyAsync(grpcAddress, Task.Delay(duration));
        var baseline = await MeasureLatencyAsync(grpcAddress, Task.Delay(duration));
        var baselineKilobytes = GetResidentKilobytes(node.ProcessId);
        Console.WriteLine($"baseline: {baselineKilobytes / 1024.0:F0} MiB, well-behaved client p99 {baseline.P99Ms:F2} ms over {baseline.Calls} calls");
        var (worstGrowth, worstRatio) = (0L, 0.0);
        foreach (var attack in Attack.All)
        {
            using var stop = new CancellationTokenSource(duration);
            var attacks = Task.WhenAll(Enumerable.Range(0, AttackerCount).Select(_ =>
                RepeatAttackAsync(attack, attack.ListenerKind == "http" ? httpAddress : grpcAddress, stop.Token)));
            var peak = MeasurePeakKilobytesAsync(node.ProcessId, attacks);
            var underAttack = await MeasureLatencyAsync(grpcAddress, attacks);
            var growthKilobytes = await peak - baselineKilobytes;
            (worstGrowth, worstRatio) = (Math.Max(worstGrowth, growthKilobytes), Math.Max(worstRatio, underAttack.P99Ms / baseline.P99Ms));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{attack.Name}: peak {growthKilobytes / 1024.0:F0} MiB above baseline, p99 {underAttack.P99Ms:F2} ms ({underAttack.P99Ms / baseline.P99Ms:F1} x), {underAttack.Calls} calls, {underAttack.Failed} failed"));
        }

        await Task.Delay(TimeSpan.FromSeconds(5));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{Attack.All.Count} kinds of abuse for {seconds} s each: node is {(node.IsRunning ? "up" : "DOWN")}, peak {worstGrowth / 1024.0:F0} MiB above baseline, {(GetResidentKilobytes(node.ProcessId) - baselineKilobytes) / 1024.0:F0} MiB at the end, well-behaved client's p99 at most {worstRatio:F1} x baseline"));
    }

    private static async Task RepeatAttackAsync(Attack attack, Uri target, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await attack.RunWithTimeLimitAsync(target, TimeSpan.FromSeconds(2));
        }
    }

    private static async Task<long> MeasurePeakKilobytesAsync(int processId, Task stopSignal)
    {
        var peak = 0L;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!stopSignal.IsCompleted)
        {
            peak = Math.Max(peak, GetResidentKilobytes(processId));
            await timer.WaitForNextTickAsync();
        }

        return peak;
    }

    // Makes one call every ten milliseconds, like a moderately busy gateway.
    private static async Task<(double P99Ms, int Calls, int Failed)> MeasureLatencyAsync(Uri grpcAddress, Task stopSignal)
    {
        using var channel = GrpcChannel.ForAddress(grpcAddress);
        var client = new PlacementService.PlacementServiceClient(channel);
        var latenciesMs = new List<double>();
        var failed = 0;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!stopSignal.IsCompleted)
        {
            var startTimestamp = Stopwatch.GetTimestamp();
            try
            {
                await client.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            }
            catch (RpcException)
            {
                failed++;
            }

            latenciesMs.Add(Stopwatch.GetElapsedTime(startTimestamp).TotalMilliseconds);
            await timer.WaitForNextTickAsync();
        }

        latenciesMs.Sort();
        return (latenciesMs[(int)(latenciesMs.Count * 0.99)], latenciesMs.Count, failed);
    }

    private static long GetResidentKilobytes(int processId) => long.Parse(
        File.ReadLines($"/proc/{processId}/status").First(line => line.StartsWith("VmRSS:", StringComparison.Ordinal))["VmRSS:".Length..^2],
        CultureInfo.InvariantCulture);
}
