using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Kills the leader repeatedly while clients write through all nodes.</summary>
internal sealed class Failover() : Scenario("failover", "the pause in writes when the leader of three nodes is killed")
{
    private const int KillsPerRound = 5;
    private const int WritesBetweenKills = 60;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var (gaps, violations) = (new List<double>(), 0);
        for (var round = 0; round < run.Rounds; round++)
        {
            violations += await KillLeadersAsync(run, gaps);
        }

        run.Keep(new Figure("pause in writes when the leader is killed", gaps, "s") { AtMost = 1.2 });
        run.Keep(new Figure($"longest pause in {gaps.Count} kills", gaps, "s") { AtMost = 2, Percentile = 1 });
        run.Keep(new Figure("stale reads or lost writes in these kills", [violations]) { AtMost = 0 });
    }

    // Each round uses a new cluster, because each write adds a shard to the only worker, which can hold about 12,000.
    private static async Task<int> KillLeadersAsync(ScenarioRun run, List<double> gaps)
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        await using var writes = new AcknowledgedWrites(cluster);
        writes.Start();
        await writes.WaitForMoreAsync(WritesBetweenKills);
        for (var i = 0; i < KillsPerRound; i++)
        {
            var leader = await cluster.LeaderAsync();
            var killedAt = Stopwatch.GetTimestamp();
            await leader.KillAsync();
            await writes.WaitForMoreAsync(WritesBetweenKills);
            gaps.Add(writes.LongestGapSince(killedAt).TotalSeconds);
            run.Say(FormattableString.Invariant($"kill {gaps.Count} of {run.Rounds * KillsPerRound}: {gaps[^1]:F2} s"));
            leader.Start();
            await leader.WaitUntilReadyAsync();
        }

        await writes.StopAsync();
        return writes.Violations.Count;
    }
}
