using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Repeatedly stops the leader gracefully and restarts it, while clients write.</summary>
internal sealed class RollingRestartScenario() : Scenario("rolling-restart", "the pause in writes when the leader stops gracefully")
{
    private const int WritesBetweenStops = 60;
    private const double MaxGapMs = 300;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        await using var writes = new ReadWriteWorkload(cluster);
        writes.Start();
        await writes.WaitForMoreWritesAsync(WritesBetweenStops);
        var gapsMs = run.CreateSeries();
        await run.RunRoundsAsync(async () =>
        {
            var leader = await cluster.GetLeaderAsync();
            var stopTimestamp = Stopwatch.GetTimestamp();
            leader.SendSignal(Signals.Terminate);
            await leader.WaitForExitAsync();
            await writes.WaitForMoreWritesAsync(WritesBetweenStops);
            gapsMs.Add(writes.GetLongestGapSince(stopTimestamp).TotalMilliseconds);
            leader.Start();
            await leader.WaitUntilReadyAsync();
            return FormattableString.Invariant($"{gapsMs[^1]:F0} ms");
        });
        await writes.StopAsync();
        run.Record(new Figure("pause in writes when the leader stops", gapsMs, "ms") { AtMost = MaxGapMs });
        run.Record(new Figure("stale reads or lost writes", [writes.Violations.Count]) { AtMost = 0 });
    }
}
