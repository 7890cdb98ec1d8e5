using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>Two of three nodes come back with empty data directories.</summary>
[Trait("Category", "Long")]
public sealed class EmptyNodesTests : IDisposable
{
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-empty-").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public async Task Advice_LeadsToTheStateOfTheThirdNode()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync();
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        var (survivor, wipedNodes) = (cluster.Nodes[0], cluster.Nodes.Skip(1).ToArray());
        await Task.WhenAll(wipedNodes.Select(node => node.KillAsync()));
        foreach (var node in wipedNodes)
        {
            Directory.Delete(cluster.GetDataDirectory(node), recursive: true);
            await node.StartAndWaitUntilRespondingAsync();
        }

        var addresses = string.Join(',', cluster.Nodes.Reverse().Select(node => node.Addresses.Grpc));
        var doctor = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync("doctor", "--address", addresses),
            run => run.Output.Contains("salvage", StringComparison.Ordinal));
        doctor.Output.Should().StartWith("error   node 2 at").And.NotContain("readmit");
        var status = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync("status", "--address", addresses), run => run.Output.Length > 0);
        status.Output.Should().Match("*error        node 2 at*there is no leader*");

        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        (await SalvageAsync(cluster.GetDataDirectory(wipedNodes[0]), "empty.jsonl"))
            .Should().Contain("node 2 is empty").And.NotContain("vectron-pd restore");
        (await InProcessCli.RunAsync("backup", "list", directory)).Output
            .Should().Contain("empty node").And.NotContain("newest");
        (await InProcessCli.RunAsync("backup", "list", directory, "--newest")).ExitCode
            .Should().Be((int)ExitCode.NotFound);

        (await SalvageAsync(cluster.GetDataDirectory(survivor), "kept.jsonl")).Should().Contain("vectron-pd restore");
        (await InProcessCli.RunAsync("backup", "list", directory, "--newest")).Output.Should().Contain("kept.jsonl");
    }

    private async Task<string> SalvageAsync(string dataDirectory, string name)
    {
        var file = Path.Combine(directory, name);
        var run = await DriverProgram.RunAsync("salvage", dataDirectory, file, "--accept-loss");
        run.Code.Should().Be(0, run.Error);
        return run.Error;
    }
}
