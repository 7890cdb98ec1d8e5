using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the time from starting three new nodes until each passes its readiness check.</summary>
internal sealed class Start() : Scenario("start", "the first start of three nodes, compared with etcd")
{
    // Election timeouts are random, so measure several starts.
    private const int StartsPerRound = 3;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        List<double> driver = [], etcd = [];
        while (driver.Count < run.Rounds * StartsPerRound)
        {
            driver.Add(await TimeAsync(() => ProcessCluster.StartUntilReadyAsync(3)));
            etcd.Add(await TimeAsync(EtcdCluster.StartAsync));
            run.Say(FormattableString.Invariant($"{driver[^1]:F2} s, etcd {etcd[^1]:F2} s"));
        }

        run.Keep(new Figure("three new nodes ready", driver, "s") { AtMost = 0.7 }.AgainstEtcd(etcd));
    }

    private static async Task<double> TimeAsync<T>(Func<Task<T>> start)
        where T : IAsyncDisposable
    {
        var watch = Stopwatch.StartNew();
        await using var cluster = await start();
        return watch.Elapsed.TotalSeconds;
    }
}
