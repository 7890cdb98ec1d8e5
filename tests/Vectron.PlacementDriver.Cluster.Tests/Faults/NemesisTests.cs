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

    private static int Seed => RunSettings.Number("VECTRON_SEED", 1);

    [SkippableFact]
    [Trait("Category", "Long")]
    public Task Faults_BehindProxies_LeaveEveryHistoryLinearizable() => RunAsync(asRoot: false);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Faults_InNamespacesWithDisks_LeaveEveryHistoryLinearizable()
    {
        var skipReason = await TestNetwork.GetSkipReasonAsync() ?? await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        await RunAsync(asRoot: true);
    }

    [Fact]
    public void FaultCatalog_HasUniqueDescriptions()
    {
        FaultCatalog.All.Should().HaveCountGreaterThanOrEqualTo(24);
        FaultCatalog.All.Select(fault => fault.Sentence).Should().OnlyHaveUniqueItems().And.NotContain(string.Empty);
    }

    private async Task RunAsync(bool asRoot)
    {
        await using var ground = await FaultGround.CreateAsync(asRoot);
        var possible = FaultCatalog.All.Where(fault => fault.WhyNot(ground) is null).ToArray();
        var wanted = Environment.GetEnvironmentVariable("VECTRON_ONLY") is { Length: > 0 } only ? only.Split(',') : null;
        var random = new Random(Seed);
        var kinds = possible.Where(fault => wanted?.Contains(fault.Name) ?? true).OrderBy(_ => random.Next()).ToArray();
        Skip.If(kinds.Length == 0, "none of the faults in VECTRON_ONLY is possible here");
        var chosen = Enumerable.Range(0, RunSettings.Number("VECTRON_FAULTS", DefaultFaultCount)).Select(i => kinds[i % kinds.Length]).ToArray();
        output.WriteLine($"not possible here: {string.Join(", ", FaultCatalog.All.Where(fault => fault.WhyNot(ground) is not null).Select(fault => fault.Name))}");
        var folder = Environment.GetEnvironmentVariable("VECTRON_REPORT") is { Length: > 0 } file ? Path.GetDirectoryName(Path.GetFullPath(file))! : Path.GetTempPath();

        try
        {
            var report = await new Nemesis(ground, Seed, $"s{Seed}", output.WriteLine).RunAsync(chosen, folder);
            Keep(report);
            report.Violations.Should().BeEmpty();
            report.Undecided.Should().BeEmpty();
            report.StatesEqual.Should().BeTrue("equal entries must give equal states");
        }
        catch (Exception) when (SaveLogs(ground, folder))
        {
            throw;
        }
    }

    private void Keep(RunReport report)
    {
        output.WriteLine($"{report.Checked} calls checked, {report.Unknown} with an unknown outcome ({report.Settled} resolved by the log), {report.Keys} keys, {report.Violations.Length} violations");
        foreach (var round in report.Rounds)
        {
            output.WriteLine($"{round.Fault}: {round.Seconds:F1} s, {round.RateBefore:F0}/s before, {round.RateDuring:F0}/s during, writable {round.WritableAfterMs:F0} ms after");
        }

        RunSettings.Keep(report);
    }

    // Saves the nodes' output. Returns false, so that the exception filter does not catch the failure.
    private bool SaveLogs(FaultGround ground, string folder)
    {
        foreach (var node in ground.Nodes)
        {
            var path = Path.Combine(folder, $"failed-s{Seed}-{(ground.Network is null ? "proxies" : "namespaces")}-node{node.Number}.log");
            File.WriteAllText(path, node.Process.Output);
            output.WriteLine($"output of node {node.Number}: {path}");
        }

        return false;
    }
}
