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
        var (resetNode, absentNode, thirdNode) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var (directory, olderCopy) = (cluster.DataDirectoryOf(resetNode), cluster.DataDirectoryOf(resetNode) + "-older");
        await absentNode.KillAsync();
        await resetNode.KillAsync();
        Copy(directory, olderCopy);
        resetNode.Start();
        await resetNode.WaitUntilReadyAsync();
        await Cluster.Tests.Eventually.TrueAsync(
            async () => (await thirdNode.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "only:1", RaftAddress = "only:2" })).Success,
            () => thirdNode.Output);
        var lostTerm = await TermOfAsync(thirdNode);
        await resetNode.KillAsync();
        await thirdNode.KillAsync();
        Directory.Delete(directory, recursive: true);
        Directory.Move(olderCopy, directory);

        // The two nodes must reach a higher term than the lost write's term. Until they write something, their log
        // merely looks outdated.
        while (!resetNode.IsRunning || await TermOfAsync(resetNode) <= lostTerm)
        {
            await (resetNode.IsRunning ? Task.WhenAll(resetNode.KillAsync(), absentNode.KillAsync()) : Task.CompletedTask);
            resetNode.Start();
            absentNode.Start();
            await resetNode.WaitUntilReadyAsync();
        }

        thirdNode.Start();

        await Cluster.Tests.Eventually.TrueAsync(() => Task.FromResult(thirdNode.Output.Contains("salvage", StringComparison.Ordinal)), () => thirdNode.Output);
        var read = () => thirdNode.Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync;
        await Cluster.Tests.Eventually.TrueAsync(
            async () => (await read.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Contains("history conflicts", StringComparison.Ordinal),
            () => thirdNode.Output);
        var verify = await InProcess.RunAsync("verify", "--address", resetNode.Addresses.Grpc);
        (verify.ExitCode, verify.Output.Contains("not sound", StringComparison.Ordinal)).Should().Be((7, true), verify.ToString());
        await thirdNode.KillAsync();
        var backupPath = Path.Combine(Path.GetDirectoryName(directory)!, "saved.jsonl");
        var salvage = await DriverProgram.RunAsync("salvage", cluster.DataDirectoryOf(thirdNode), backupPath, "--accept-loss");
        salvage.Code.Should().Be(0, salvage.Error);
        (await File.ReadAllTextAsync(backupPath)).Should().Contain("only:1");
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
