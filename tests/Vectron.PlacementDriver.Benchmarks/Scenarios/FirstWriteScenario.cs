using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Creates collections and writes to each at once, through the simulated gateway. Each worker calls another node.</summary>
internal sealed class FirstWriteScenario() : Scenario("first-write", "the time from CreateCollection to the first accepted write")
{
    private const int CreationCount = 30;

    public override async Task RunAsync(ScenarioRun run)
    {
        var ticking = await MeasureAsync(run, "heartbeats every 5 s", watches: false);
        run.Record(new Figure("first write with heartbeats every 5 s, median", ticking, "s"));
        run.Record(new Figure("first write with heartbeats every 5 s, longest", ticking, "s") { Percentile = 1, AtMost = 6.5 });

        var watching = await MeasureAsync(run, "PlacementWorker", watches: true);
        run.Record(new Figure("first write with PlacementWorker, median", watching, "s") { AtMost = 1.5 });
        run.Record(new Figure("first write with PlacementWorker, longest", watching, "s") { Percentile = 1 });
    }

    private static async Task<List<double>> MeasureAsync(ScenarioRun run, string kind, bool watches)
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await using var database = new SimulatedDatabase([.. cluster.Nodes.Select(node => node.Addresses.Grpc)], watches);
        var client = cluster.Nodes[0].Client;
        await Eventually.ResultAsync(() => client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync, list => list.Workers.Count(worker => worker.Healthy) == 3);

        var (seconds, random) = (new List<double>(), new Random(1));
        for (var i = 1; i <= CreationCount; i++)
        {
            // Start at a random point between the workers' heartbeats.
            await Task.Delay(TimeSpan.FromSeconds(random.NextDouble() * (watches ? 0.5 : 5)), run.Cancellation);
            var stopwatch = Stopwatch.StartNew();
            await client.CreateCollectionAsync(new CreateCollectionRequest { Name = $"docs-{i}", Dimension = 4 });
            var isAccepted = await database.WriteFirstAsync($"docs-{i}").WaitAsync(run.Cancellation);
            if (isAccepted)
            {
                seconds.Add(stopwatch.Elapsed.TotalSeconds);
            }

            run.ReportProgress(FormattableString.Invariant($"{kind}, creation {i}: {(isAccepted ? "written" : "failed")} after {stopwatch.Elapsed.TotalSeconds:F2} s"));
        }

        run.Record(new Figure($"failed first writes of {CreationCount} with {kind}", [CreationCount - seconds.Count]) { AtMost = 0 });
        return seconds;
    }
}
