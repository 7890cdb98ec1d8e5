using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>
/// Two of three nodes are lost permanently. The third node's data is salvaged and restored into a new cluster, which grows
/// to three nodes again.
/// </summary>
[Trait("Category", "Long")]
public sealed class LostMajorityTests
{
    private static readonly string[] NewClusterFlags = ["-unhealthy-after", "1h", "-cluster-id", "2"];

    private readonly List<DriverProcess> addedNodes = [];

    [Fact]
    public async Task SalvageAndRestore_TwoOfThreeNodesDestroyed_RebuildAThreeNodeCluster()
    {
        var directory = Directory.CreateTempSubdirectory("vectron-pd-salvage-");
        await using var oldCluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h", "-shards-per-collection", "2");
        await Eventually.ResultAsync(
            () => oldCluster.Nodes[2].ClusterClient.GetClusterStatusAsync(new()).ResponseAsync,
            status => status.FeatureLevel == FeatureLevels.Newest);
        await oldCluster.EnrollWorkerAsync();
        await oldCluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        (await oldCluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        foreach (var node in oldCluster.Nodes)
        {
            await node.KillAsync();
        }

        Directory.Delete(oldCluster.GetDataDirectory(oldCluster.Nodes[0]), recursive: true);
        Directory.Delete(oldCluster.GetDataDirectory(oldCluster.Nodes[1]), recursive: true);
        var backupPath = Path.Combine(directory.FullName, "saved.jsonl");
        var salvage = await DriverProgram.RunAsync("salvage", oldCluster.GetDataDirectory(oldCluster.Nodes[2]), backupPath, "--accept-loss");
        salvage.Code.Should().Be(0, salvage.Error);
        salvage.Error.Should().Contain("workers: 1, collections: 1, shards: 2").And.Contain($"vectron-pd restore {backupPath}");
        using var salvaged = new MemoryStream(await File.ReadAllBytesAsync(backupPath));
        SnapshotCodec.Read(salvaged).FeatureLevel.Should().Be(FeatureLevels.Newest);

        await using var newCluster = await ProcessCluster.StartAsync(1, NewClusterFlags);
        var addresses = newCluster.Nodes[0].Addresses.Grpc;
        var restored = await InProcessCli.RunAsync("restore", backupPath, "--yes", "--address", addresses);
        restored.ExitCode.Should().Be(0, restored.ToString());
        foreach (var newNode in newCluster.CreateSecondAndThirdNodes(NewClusterFlags))
        {
            newNode.Start();
            var added = await Eventually.ResultAsync(
                () => InProcessCli.RunAsync("members", "add", $"{newNode.NodeId}", newNode.Addresses.Raft, "--address", addresses),
                run => run.ExitCode == 0);
            added.Output.Should().Contain("is a member");
            await newNode.WaitUntilReadyAsync();
            addresses += $",{newNode.Addresses.Grpc}";
            addedNodes.Add(newNode);
        }

        await newCluster.Nodes[0].KillAsync();
        var collectionsRun = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync("collections", "-o", "json", "--address", addresses), run => run.ExitCode == 0);

        collectionsRun.Output.Should().Contain("docs", "the two new nodes form a majority and have all the data");
        var schedulingRun = await InProcessCli.RunAsync("scheduling", "--address", addresses);
        schedulingRun.Output.Should().StartWith("The cluster is frozen: it was restored from a backup.");
        foreach (var node in addedNodes)
        {
            await node.DisposeAsync();
        }

        directory.Delete(recursive: true);
    }
}
