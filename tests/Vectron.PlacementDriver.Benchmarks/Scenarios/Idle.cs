using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the memory and processor time of idle nodes, and then how long the status command takes.</summary>
internal sealed class Idle() : Scenario("idle", "an idle cluster of three and its status command, compared with etcd")
{
    private const double Percent = 100;
    private const int CommandsPerRound = 5;

    // An idle node calls its methods rarely, so the JIT compiler needs longer to finish than under load.
    private const int WarmUps = 2;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        await using var etcd = await EtcdCluster.StartAsync();
        int[] nodes = [.. lab.Cluster.Nodes.Select(node => node.ProcessId)];
        run.Say("waiting");
        await Task.Delay(run.WarmUp * WarmUps, run.Cancellation);
        var period = run.Duration * run.Rounds;
        var shares = await Task.WhenAll(MeasureProcessorAsync(run, nodes, period), MeasureProcessorAsync(run, etcd.ProcessIds, period));
        run.Keep(new Figure("resident memory of an idle node", ResidentMemory(nodes), "MB") { Etcd = ResidentMemory(etcd.ProcessIds), AtMost = 60 });
        run.Keep(new Figure("processor time of an idle node", shares[0], "% of a core") { Etcd = shares[1], AtMost = 3 });

        List<double> status = [], etcdStatus = [];
        while (status.Count < run.Rounds * CommandsPerRound)
        {
            status.Add(await TimeAsync([Programs.Cli, "status", "--address", lab.Leader.Addresses.Grpc]));
            etcdStatus.Add(await TimeAsync(["etcdctl", "endpoint", "status", "--cluster", "--endpoints", etcd.Leader]));
        }

        run.Keep(new Figure("`vectron-pd status`", status, "ms") { Etcd = etcdStatus, AtMost = 60 });
    }

    private static double[] ResidentMemory(IEnumerable<int> processIds) => [.. processIds.Select(id => ProcessUsage.ResidentMegabytes(id))];

    private static async Task<double[]> MeasureProcessorAsync(ScenarioRun run, IReadOnlyList<int> processIds, TimeSpan period)
    {
        double[] before = [.. processIds.Select(ProcessUsage.ProcessorSeconds)];
        await Task.Delay(period, run.Cancellation);
        return [.. processIds.Select((id, i) => (ProcessUsage.ProcessorSeconds(id) - before[i]) / period.TotalSeconds * Percent)];
    }

    private static async Task<double> TimeAsync(string[] command)
    {
        var watch = Stopwatch.StartNew();
        _ = await Programs.RunAsync(command);
        return watch.Elapsed.TotalMilliseconds;
    }
}
