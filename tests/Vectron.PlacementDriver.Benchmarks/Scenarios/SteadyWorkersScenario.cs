using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the cost of many workers whose heartbeats change nothing.</summary>
internal sealed class SteadyWorkersScenario() : Scenario("steady-workers", "30,000 workers that send a steady heartbeat every 5 s")
{
    private const int MaxWorkers = 30_000;
    private const int ConcurrentCalls = 128;
    private const double BytesPerKilobyte = 1_000;

    // The leader periodically writes each worker's heartbeat to the log. This delay lets those writes spread out evenly
    // over time, and lets the JIT compiler finish.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var workerCount = Math.Min(run.MaxWorkers, MaxWorkers);
        await using var cluster = await ProcessCluster.StartAsync(3, SteadyWorkers.GetNodeArguments(workerCount));

        // Workers are spread over the nodes.
        run.ReportProgress($"enrolling {workerCount} workers");
        var clients = Enumerable.Range(0, workerCount).Select(i => cluster.Nodes[i % cluster.Nodes.Count].Client);
        await using var workers = await SteadyWorkers.StartAsync(
            cluster.Nodes[0], [.. clients], ConcurrentCalls, run.Cancellation);
        run.ReportProgress("waiting for a steady state");
        await Task.Delay(SettleTime, run.Cancellation);
        var leader = await cluster.GetLeaderAsync();
        var (leaderCores, writtenKilobytesPerSecond, heartbeatRates) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        for (var i = 0; i < run.Rounds; i++)
        {
            var (stopwatch, answeredBefore) = (Stopwatch.StartNew(), workers.AnsweredCount);
            var before = cluster.Nodes.Select(ReadUsage).ToArray();
            await Task.Delay(SteadyWorkers.HeartbeatInterval * 2, run.Cancellation);
            var seconds = stopwatch.Elapsed.TotalSeconds;
            var after = cluster.Nodes.Select(ReadUsage).ToArray();
            heartbeatRates.Add((workers.AnsweredCount - answeredBefore) / seconds);
            leaderCores.Add((GetProcessorSeconds(after, leader) - GetProcessorSeconds(before, leader)) / seconds);
            writtenKilobytesPerSecond.Add(after.Zip(before, (current, previous) => current.WrittenBytes - previous.WrittenBytes).Max() / seconds / BytesPerKilobyte);
            run.ReportProgress(FormattableString.Invariant($"{heartbeatRates[^1]:F0} heartbeats/s, {leaderCores[^1]:F2} of a core on the leader, {writtenKilobytesPerSecond[^1]:F0} KB/s"));
        }

        run.Record(new Figure("processor time of the leader", leaderCores, "cores") { AtMost = 0.3 });
        run.Record(new Figure("disk writes of the busiest node", writtenKilobytesPerSecond, "KB/s") { AtMost = 100 });
        run.Record(new Figure("heartbeats a second", heartbeatRates));
        run.Record(new Figure("unanswered heartbeats", [workers.FailedCount]) { AtMost = 0 });
    }

    private static (DriverProcess Node, double ProcessorSeconds, double WrittenBytes) ReadUsage(DriverProcess node) =>
        (node, ProcessUsage.GetProcessorSeconds(node.ProcessId), ProcessUsage.GetWrittenBytes(node.ProcessId));

    private static double GetProcessorSeconds((DriverProcess Node, double ProcessorSeconds, double WrittenBytes)[] usage, DriverProcess node) =>
        usage.Single(entry => entry.Node == node).ProcessorSeconds;
}
