using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures what workers cost the nodes, with their heartbeats and their proxies' health checks.</summary>
/// <param name="name">The name on the command line.</param>
/// <param name="isForWorker">Whether the proxies are written with <c>--for worker</c>, which needs 1.5.0.</param>
/// <param name="usesTls">Whether the nodes require TLS.</param>
/// <param name="maxWorkers">The number of workers, unless <c>--workers</c> is lower.</param>
internal sealed class ProxyCostScenario(string name, bool isForWorker, bool usesTls, int maxWorkers) : Scenario(
    name,
    $"{maxWorkers} workers, each behind a proxy written {(isForWorker ? "with --for worker" : "without --for")}"
    + (usesTls ? ", with TLS" : ""))
{
    private const string Unit = "% of a core";
    private const double Goal = 20;

    // With many more at once, the handshakes would outlast the proxies' "timeout connect".
    private const int ConcurrentEnrollments = 8;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        if (HaproxyProcess.SkipReason is { } reason)
        {
            run.AddNote($"not measured: {reason}");
            return;
        }

        // All checks come from one address here. In 1.4.0, they count against the workers' rate limit.
        string[] rateLimit = isForWorker ? [] : ["-worker-rate-limit", "20000"];
        var count = Math.Min(run.MaxWorkers, maxWorkers);
        await using var tls = usesTls ? new ClusterTls() : null;
        await using var cluster = await ProcessCluster.StartAsync(
            3, tls, [.. SteadyWorkers.GetNodeArguments(count), .. rateLimit]);
        await Task.Delay(run.WarmUp, run.Cancellation);
        var idle = await MeasureAsync(cluster, run.Duration, run.Cancellation);

        run.ReportProgress($"enrolling {count} workers");
        await using var proxies = await WorkerProxies.StartAsync(cluster.Nodes, count, isForWorker, tls);
        await using var workers = await SteadyWorkers.StartAsync(
            cluster.Nodes[0], proxies.Clients, ConcurrentEnrollments, run.Cancellation);

        // Each worker's first report of its shards is written to the log.
        await Task.Delay(SteadyWorkers.HeartbeatInterval + run.WarmUp, run.Cancellation);
        var (failedBefore, markedDownBefore) = (workers.FailedCount, proxies.MarkedDownCount);
        var rounds = new List<double[]>();
        while (rounds.Count < run.Rounds)
        {
            rounds.Add(await MeasureAsync(cluster, run.Duration, run.Cancellation));
            run.ReportProgress($"{string.Join(", ", rounds[^1].Select(percent => $"{percent:F1}"))} {Unit}");
        }

        RecordCosts(run, count, idle, rounds);
        run.Record(new Figure("unanswered heartbeats", [workers.FailedCount - failedBefore]) { AtMost = 0 });
        run.Record(new Figure("nodes marked down", [proxies.MarkedDownCount - markedDownBefore]) { AtMost = 0 });
        run.AddNote($"node {(await cluster.GetLeaderAsync()).NodeId} leads, and the proxies send all calls to node 1");
    }

    // Returns each node's processor time, in percent of a core.
    private static async Task<double[]> MeasureAsync(
        ProcessCluster cluster, TimeSpan duration, CancellationToken cancellationToken)
    {
        var (stopwatch, before) = (Stopwatch.StartNew(), ReadProcessorSeconds());
        await Task.Delay(duration, cancellationToken);
        var (seconds, after) = (stopwatch.Elapsed.TotalSeconds, ReadProcessorSeconds());
        return [.. after.Zip(before, (end, start) => 100 * (end - start) / seconds)];

        double[] ReadProcessorSeconds() =>
            [.. cluster.Nodes.Select(node => ProcessUsage.GetProcessorSeconds(node.ProcessId))];
    }

    private void RecordCosts(ScenarioRun run, int count, double[] idle, List<double[]> rounds)
    {
        for (var i = 0; i < idle.Length; i++)
        {
            run.Record(new Figure($"node {i + 1} with {count} workers", [.. rounds.Select(round => round[i])], Unit)
            {
                AtMost = isForWorker ? Goal : null,
            });
        }

        var costPerHundred = rounds.Select(round => (round.Average() - idle.Average()) / count * 100);
        run.Record(new Figure("an average node without workers", [idle.Average()], Unit));
        run.Record(new Figure("what 100 workers and their proxies add to it", [.. costPerHundred], Unit));
    }
}
