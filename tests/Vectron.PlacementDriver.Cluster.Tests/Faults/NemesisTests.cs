using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Generators;
using Vectron.PlacementDriver.Testing.Processes;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Injects faults into real nodes while clients record their histories. A short run uses a few faults, chosen by
/// VECTRON_SEED. For long runs, <c>soak.sh</c> sets VECTRON_FAULTS to the number of faults and VECTRON_REPORT to the
/// file for the results.
/// </summary>
public sealed class NemesisTests(ITestOutputHelper output)
{
    private const int DefaultFaultCount = 4;

    private static int Seed => Seeds.First;

    [SkippableFact]
    [Trait("Category", "Long")]
    public Task Faults_InjectedThroughProxies_LeaveEveryHistoryLinearizable() => RunAsync(asRoot: false);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Faults_InNamespacesWithDisks_LeaveEveryHistoryLinearizable()
    {
        var skipReason = await TestNetwork.GetSkipReasonAsync() ?? await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        await RunAsync(asRoot: true);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Faults_OfTheNameServer_StopNoNodeAndLeaveEveryHistoryLinearizable()
    {
        var skipReason = Shell.GetSkipReason("unshare", "ss") ?? await TestNetwork.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        await using var cluster = await FaultTestCluster.CreateWithNameServerAsync();

        await InjectAndCheckAsync(cluster, [.. FaultCatalog.All.OfType<NameServerFault>()]);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task StalledThreads_WithShortDeadlines_LeaveEveryHistoryLinearizableAndLogNoError()
    {
        await using var cluster = await FaultTestCluster.CreateAsync(asRoot: false);
        var fault = new StalledThreads();
        var skipReason = fault.GetSkipReason(cluster);
        Skip.If(skipReason is not null, skipReason);

        await InjectAndCheckAsync(cluster, [.. Enumerable.Repeat(fault, RunSettings.GetInt32("VECTRON_FAULTS", 1))]);

        output.WriteLine($"stalls: {fault.StallCount}");
        fault.StallCount.Should().BePositive();
        NodeLog.FindErrors(cluster.Nodes.Select(node => node.Process)).Should().BeEmpty();
    }

    [Fact]
    public void FaultCatalog_HasUniqueDescriptions()
    {
        FaultCatalog.All.Should().HaveCountGreaterThanOrEqualTo(24);
        FaultCatalog.All.Select(fault => fault.Description).Should().OnlyHaveUniqueItems().And.NotContain(string.Empty);
    }

    private async Task RunAsync(bool asRoot)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "needs Linux, because it sends signals");

        // The run with proxies allows stale routes. Every answer that is not marked as stale must still be linearizable.
        await using var cluster = await FaultTestCluster.CreateAsync(asRoot, asRoot ? [] : ["-stale-routes", "10m"]);
        var supportedFaults = FaultCatalog.All.Where(fault => fault.GetSkipReason(cluster) is null).ToArray();
        var requestedNames = Environment.GetEnvironmentVariable("VECTRON_ONLY") is { Length: > 0 } namesFromEnvironment ? namesFromEnvironment.Split(',') : null;
        var random = new Random(Seed);
        var candidateFaults = supportedFaults.Where(fault => requestedNames?.Contains(fault.Name) ?? true).OrderBy(_ => random.Next()).ToArray();
        Skip.If(candidateFaults.Length == 0, "this cluster supports none of the faults in VECTRON_ONLY");
        var chosenFaults = Enumerable.Range(0, RunSettings.GetInt32("VECTRON_FAULTS", DefaultFaultCount)).Select(i => candidateFaults[i % candidateFaults.Length]).ToArray();
        output.WriteLine($"faults that this cluster does not support: {string.Join(", ", FaultCatalog.All.Where(fault => fault.GetSkipReason(cluster) is not null).Select(fault => fault.Name))}");
        await InjectAndCheckAsync(cluster, chosenFaults);
    }

    private async Task InjectAndCheckAsync(FaultTestCluster cluster, Fault[] chosenFaults)
    {
        var outputFolder = Environment.GetEnvironmentVariable("VECTRON_REPORT") is { Length: > 0 } file ? Path.GetDirectoryName(Path.GetFullPath(file))! : Path.GetTempPath();

        try
        {
            var report = await new Nemesis(cluster, Seed, $"s{Seed}", output.WriteLine).RunAsync(chosenFaults, outputFolder);
            WriteReport(report);
            report.Violations.Should().BeEmpty();
            report.Undecided.Should().BeEmpty();
            report.StatesEqual.Should().BeTrue("nodes that applied the same entries must have the same state");
        }
        catch (Exception) when (SaveLogs(cluster, outputFolder))
        {
            throw;
        }
    }

    private void WriteReport(RunReport report)
    {
        output.WriteLine($"{report.Checked} calls checked, {report.Unknown} with an unknown outcome ({report.Settled} resolved by the log), {report.Keys} keys, {report.Violations.Length} violations");
        output.WriteLine($"early elections: {report.EarlyElections}");
        foreach (var round in report.Rounds)
        {
            output.WriteLine($"{round.Fault}: {round.Seconds:F1} s, {round.RateBefore:F0} calls/s before, {round.RateDuring:F0} calls/s during, first write {round.WritableAfterMs:F0} ms after healing");
        }

        RunSettings.AppendToReport(report);
    }

    // Saves the nodes' output. Returns false, so that the exception filter does not catch the failure.
    private bool SaveLogs(FaultTestCluster cluster, string outputFolder)
    {
        foreach (var node in cluster.Nodes)
        {
            var path = Path.Combine(outputFolder, $"failed-s{Seed}-{(cluster.Network is null ? "proxies" : "namespaces")}-node{node.Id}.log");
            File.WriteAllText(path, node.Process.Output);
            output.WriteLine($"output of node {node.Id}: {path}");
        }

        return false;
    }
}
