using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Repeatedly stops the leader gracefully and restarts it, while clients write.</summary>
internal sealed class RollingRestart() : Scenario("rolling-restart", "the pause in writes when the leader stops gracefully")
{
    private const int WritesBetweenStops = 60;
    private const double MaxGapMs = 300;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        await using var writes = new AcknowledgedWrites(cluster);
        writes.Start();
        await writes.WaitForMoreAsync(WritesBetweenStops);
        var gaps = run.Series();
        await run.RoundsAsync(async () =>
        {
            var leader = await cluster.LeaderAsync();
            var stoppedAt = Stopwatch.GetTimestamp();
            leader.Signal(Signals.Terminate);
            await leader.WaitForExitAsync();
            await writes.WaitForMoreAsync(WritesBetweenStops);
            gaps.Add(writes.LongestGapSince(stoppedAt).TotalMilliseconds);
            leader.Start();
            await leader.WaitUntilReadyAsync();
            return FormattableString.Invariant($"{gaps[^1]:F0} ms");
        });
        await writes.StopAsync();
        run.Keep(new Figure("pause in writes when the leader stops", gaps, "ms") { AtMost = MaxGapMs });
        run.Keep(new Figure("stale reads or lost writes", [writes.Violations.Count]) { AtMost = 0 });
    }
}
