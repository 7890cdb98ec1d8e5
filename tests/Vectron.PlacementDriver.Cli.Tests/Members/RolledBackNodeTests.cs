using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

/// <summary>
/// A node loses a write because its data directory is replaced with an older copy. The node then forms a majority with
/// another node that also lacks that write.
/// </summary>
public sealed class RolledBackNodeTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Node_WithTheOnlyCopyOfAWrite_RefusesCallsFailsVerifyAndCanBeSalvaged()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        var (resetNode, laggingNode, upToDateNode) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var (directory, olderCopy) = (cluster.GetDataDirectory(resetNode), cluster.GetDataDirectory(resetNode) + "-older");
        await laggingNode.KillAsync();
        await resetNode.KillAsync();
        CopyDirectory(directory, olderCopy);
        resetNode.Start();
        await resetNode.WaitUntilReadyAsync();
        await Eventually.TrueAsync(
            async () => (await upToDateNode.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "only:1", RaftAddress = "only:2" })).Success,
            () => upToDateNode.Output);
        var lostWriteTerm = await GetTermAsync(upToDateNode);
        await resetNode.KillAsync();
        await upToDateNode.KillAsync();
        Directory.Delete(directory, recursive: true);
        Directory.Move(olderCopy, directory);

        // Two nodes now lack the write. Keep restarting them until their term is higher than the term of the lost
        // write. They must append an entry of their own, or their log would look merely outdated, not conflicting.
        for (var round = 0; !resetNode.IsRunning || await GetTermAsync(resetNode) <= lostWriteTerm; round++)
        {
            round.Should().BeLessThan(50, "each restart should raise the term");
            await (resetNode.IsRunning ? Task.WhenAll(resetNode.KillAsync(), laggingNode.KillAsync()) : Task.CompletedTask);
            resetNode.Start();
            laggingNode.Start();
            await resetNode.WaitUntilReadyAsync();
        }

        // An election may have raised the term after the node became ready, so wait for that term's leader.
        await resetNode.WaitUntilReadyAsync();
        upToDateNode.Start();

        // Usually the logs conflict. If the other log has the same term at the lost write's index, only the states differ.
        await upToDateNode.WaitForOutputAsync("salvage");
        var read = () => upToDateNode.Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync;
        var reason = upToDateNode.Output.Contains("history conflicts", StringComparison.Ordinal) ? "history conflicts" : "but the majority has";
        await Eventually.TrueAsync(
            async () => (await read.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Contains(reason, StringComparison.Ordinal),
            () => upToDateNode.Output);
        var verify = await InProcessCli.RunAsync("verify", "--address", resetNode.Addresses.Grpc);
        (verify.ExitCode, verify.Output.Contains("not sound", StringComparison.Ordinal)).Should().Be((7, true), verify.ToString());
        await upToDateNode.KillAsync();
        var backupPath = Path.Combine(Path.GetDirectoryName(directory)!, "saved.jsonl");
        var salvage = await DriverProgram.RunAsync("salvage", cluster.GetDataDirectory(upToDateNode), backupPath, "--accept-loss");
        salvage.Code.Should().Be(0, salvage.Error);
        (await File.ReadAllTextAsync(backupPath)).Should().Contain("only:1");
    }

    private static async Task<long> GetTermAsync(DriverProcess node) => (await node.GetStateAsync()).GetProperty("term").GetInt64();

    private static void CopyDirectory(string source, string destination)
    {
        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            var targetPath = Path.Combine(destination, Path.GetRelativePath(source, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(targetPath)!);
            File.Copy(file, targetPath);
        }
    }
}
