using Grpc.Core;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// A node is reset to an older copy of its directory, and forms a majority with another node that missed the same
/// writes.
/// </summary>
public sealed class RolledBackNodeTests
{
    [Fact]
    public async Task ThirdNode_WithTheOnlyCopyOfAWrite_RefusesCallsFailsVerifyAndCanBeSalvaged()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        var (reset, absent, third) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var (directory, older) = (cluster.DataDirectoryOf(reset), cluster.DataDirectoryOf(reset) + "-older");
        await absent.KillAsync();
        await reset.KillAsync();
        Copy(directory, older);
        reset.Start();
        await reset.WaitUntilReadyAsync();
        await Cluster.Tests.Eventually.TrueAsync(
            async () => (await third.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "only:1", RaftAddress = "only:2" })).Success,
            () => third.Output);
        var lostTerm = await TermOfAsync(third);
        await reset.KillAsync();
        await third.KillAsync();
        Directory.Delete(directory, recursive: true);
        Directory.Move(older, directory);

        // The two nodes must reach a higher term than the lost write's term. Until they write something, their log
        // merely looks outdated.
        while (!reset.IsRunning || await TermOfAsync(reset) <= lostTerm)
        {
            await (reset.IsRunning ? Task.WhenAll(reset.KillAsync(), absent.KillAsync()) : Task.CompletedTask);
            reset.Start();
            absent.Start();
            await reset.WaitUntilReadyAsync();
        }

        third.Start();

        await Cluster.Tests.Eventually.TrueAsync(() => Task.FromResult(third.Output.Contains("salvage", StringComparison.Ordinal)), () => third.Output);
        var read = () => third.Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync;
        await Cluster.Tests.Eventually.TrueAsync(
            async () => (await read.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Contains("history conflicts", StringComparison.Ordinal),
            () => third.Output);
        var verify = await InProcess.RunAsync("verify", "--address", reset.Addresses.Grpc);
        (verify.ExitCode, verify.Output.Contains("not sound", StringComparison.Ordinal)).Should().Be((7, true), verify.ToString());
        await third.KillAsync();
        var saved = Path.Combine(Path.GetDirectoryName(directory)!, "saved.jsonl");
        var salvage = await DriverProgram.RunAsync("salvage", cluster.DataDirectoryOf(third), saved, "--accept-loss");
        salvage.Code.Should().Be(0, salvage.Error);
        (await File.ReadAllTextAsync(saved)).Should().Contain("only:1");
    }

    private static async Task<long> TermOfAsync(DriverProcess node) => (await node.StateAsync()).GetProperty("term").GetInt64();

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }
}
