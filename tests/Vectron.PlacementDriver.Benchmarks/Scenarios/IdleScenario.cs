using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the memory and processor time of idle nodes, and then how long the status command takes.</summary>
internal sealed class IdleScenario() : Scenario("idle", "an idle three-node cluster and its status command, compared with etcd")
{
    private const double Percent = 100;
    private const int CommandsPerRound = 5;

    // An idle node warms up more slowly than a busy one. Its methods run rarely, so the JIT compiler optimizes them
    // later.
    private const int WarmUpMultiplier = 2;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var etcdctl = EtcdPrograms.RequireClient();
        await using var fixture = await BenchmarkFixture.StartAsync();
        await using var etcd = await EtcdCluster.StartAsync();
        int[] nodeProcessIds = [.. fixture.Cluster.Nodes.Select(node => node.ProcessId)];
        run.ReportProgress("waiting for the nodes to warm up");
        await Task.Delay(run.WarmUp * WarmUpMultiplier, run.Cancellation);
        var period = run.Duration * run.Rounds;
        var processorPercents = await Task.WhenAll(MeasureProcessorPercentAsync(run, nodeProcessIds, period), MeasureProcessorPercentAsync(run, etcd.ProcessIds, period));
        run.Record(new Figure("resident memory of an idle node", GetResidentMegabytes(nodeProcessIds), "MB") { Etcd = GetResidentMegabytes(etcd.ProcessIds), AtMost = 60 });
        run.Record(new Figure("private memory of an idle node", GetPrivateMegabytes(nodeProcessIds), "MB")
        {
            Etcd = GetPrivateMegabytes(etcd.ProcessIds),
        });
        run.Record(new Figure("processor time of an idle node", processorPercents[0], "% of a core") { Etcd = processorPercents[1], AtMost = 3 });

        List<double> statusMs = [], etcdStatusMs = [];
        while (statusMs.Count < run.Rounds * CommandsPerRound)
        {
            statusMs.Add(await MeasureCommandMillisecondsAsync([Programs.CliPath, "status", "--address", fixture.Leader.Addresses.Grpc]));
            etcdStatusMs.Add(await MeasureCommandMillisecondsAsync(
                [etcdctl, "endpoint", "status", "--cluster", "--endpoints", etcd.LeaderAddress]));
        }

        run.Record(new Figure("`vectron-pd status`", statusMs, "ms") { Etcd = etcdStatusMs, AtMost = 60 });
    }

    private static double[] GetResidentMegabytes(IEnumerable<int> processIds) => [.. processIds.Select(id => ProcessUsage.GetResidentMegabytes(id))];

    private static double[] GetPrivateMegabytes(IEnumerable<int> processIds) =>
        [.. processIds.Select(ProcessUsage.GetAnonymousMegabytes)];

    private static async Task<double[]> MeasureProcessorPercentAsync(ScenarioRun run, IReadOnlyList<int> processIds, TimeSpan period)
    {
        double[] before = [.. processIds.Select(ProcessUsage.GetProcessorSeconds)];
        await Task.Delay(period, run.Cancellation);
        return [.. processIds.Select((id, i) => (ProcessUsage.GetProcessorSeconds(id) - before[i]) / period.TotalSeconds * Percent)];
    }

    private static async Task<double> MeasureCommandMillisecondsAsync(string[] command)
    {
        var watch = Stopwatch.StartNew();
        _ = await Programs.RunAsync(command);
        return watch.Elapsed.TotalMilliseconds;
    }
}
