using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the time from starting three new nodes until each passes its readiness check.</summary>
internal sealed class StartupScenario() : Scenario("start", "the first start of three nodes, compared with etcd")
{
    // Election timeouts are random, so measure several starts.
    private const int StartsPerRound = 3;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        List<double> driverSeconds = [], etcdSeconds = [];
        while (driverSeconds.Count < run.Rounds * StartsPerRound)
        {
            driverSeconds.Add(await MeasureStartupSecondsAsync(() => ProcessCluster.StartUntilReadyAsync(3)));
            etcdSeconds.Add(await MeasureStartupSecondsAsync(EtcdCluster.StartAsync));
            run.ReportProgress(FormattableString.Invariant($"{driverSeconds[^1]:F2} s, etcd {etcdSeconds[^1]:F2} s"));
        }

        run.Record(new Figure("three new nodes ready", driverSeconds, "s") { AtMost = 0.7 }
            .WithEtcdBaseline(await EtcdPrograms.DescribeAsync(), etcdSeconds));
    }

    private static async Task<double> MeasureStartupSecondsAsync<T>(Func<Task<T>> startCluster)
        where T : IAsyncDisposable
    {
        var stopwatch = Stopwatch.StartNew();
        await using var cluster = await startCluster();
        return stopwatch.Elapsed.TotalSeconds;
    }
}
