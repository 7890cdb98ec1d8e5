using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Kills the leader repeatedly while clients write through all nodes.</summary>
internal sealed class FailoverScenario() : Scenario("failover", "the pause in writes when the leader of three nodes is killed")
{
    private const int KillsPerRound = 5;
    private const int WritesBetweenKills = 60;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var (pauseSeconds, violations) = (new List<double>(), 0);
        for (var round = 0; round < run.Rounds; round++)
        {
            violations += await KillLeadersAsync(run, pauseSeconds);
        }

        run.Record(new Figure("pause in writes when a busy leader is killed", pauseSeconds, "s") { AtMost = 1.2 });
        run.Record(new Figure($"longest pause in {pauseSeconds.Count} kills", pauseSeconds, "s") { AtMost = 2, Percentile = 1 });
        run.Record(new Figure("stale reads or lost writes in these kills", [violations]) { AtMost = 0 });
    }

    // Returns the number of stale reads and lost writes. Each round needs a new cluster: every write adds a shard to
    // the only worker, and a worker can hold only about 12,000 shards.
    private static async Task<int> KillLeadersAsync(ScenarioRun run, List<double> pauseSeconds)
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        await using var writes = new ReadWriteWorkload(cluster);
        writes.Start();
        await writes.WaitForMoreWritesAsync(WritesBetweenKills);
        for (var i = 0; i < KillsPerRound; i++)
        {
            var leader = await cluster.GetLeaderAsync();
            var killedAt = Stopwatch.GetTimestamp();
            await leader.KillAsync();
            await writes.WaitForMoreWritesAsync(WritesBetweenKills);
            pauseSeconds.Add(writes.GetLongestGapSince(killedAt).TotalSeconds);
            run.ReportProgress(FormattableString.Invariant($"kill {pauseSeconds.Count} of {run.Rounds * KillsPerRound}: {pauseSeconds[^1]:F2} s"));
            leader.Start();
            await leader.WaitUntilReadyAsync();
        }

        await writes.StopAsync();
        return writes.Violations.Count;
    }
}
