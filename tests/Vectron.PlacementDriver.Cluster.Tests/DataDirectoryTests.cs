using System.Runtime.Versioning;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Tests how a node protects its data directory, and which directories it refuses.</summary>
public sealed class DataDirectoryTests
{
    /// <summary>The exit code for a refused data directory.</summary>
    private const int DirectoryRefusedExitCode = 3;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_SecondProcessOnTheSameDirectory_IsRefused()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var runningNode = cluster.Nodes[0];
        await using var secondProcess = cluster.CreateProcessSharingDataDirectory(runningNode);

        secondProcess.Start();

        (await secondProcess.WaitForExitAsync()).Should().Be(DirectoryRefusedExitCode, secondProcess.Output);
        secondProcess.Output.Should().Contain(cluster.GetDataDirectory(runningNode));
        runningNode.IsRunning.Should().BeTrue();
    }

    // The log and the snapshots contain the cluster's state, which other users of the machine must not read.
    [LinuxFact("checks file modes")]
    [UnsupportedOSPlatform("windows")]
    [Trait("Category", "Long")]
    public async Task Start_CreatesADirectoryThatOnlyItsOwnerCanRead()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        await cluster.EnrollWorkerAsync();
        var directory = new DirectoryInfo(cluster.GetDataDirectory(cluster.Nodes[0]));

        directory.EnumerateFileSystemInfos("*", SearchOption.AllDirectories).Append(directory)
            .Where(entry => (entry.UnixFileMode & ~OwnerOnly) != UnixFileMode.None)
            .Select(entry => $"{entry.FullName}: {entry.UnixFileMode}").Should().BeEmpty();
    }

    [LinuxFact("checks file modes")]
    [UnsupportedOSPlatform("windows")]
    [Trait("Category", "Long")]
    public async Task Start_DirectoryReadableByOtherUsers_SucceedsAndKeepsThePermissions()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await cluster.EnrollWorkerAsync();
        await node.KillAsync();
        const UnixFileMode permissiveMode = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        File.SetUnixFileMode(cluster.GetDataDirectory(node), permissiveMode);

        node.Start();
        await node.WaitUntilReadyAsync();

        (await node.Client.ListWorkersAsync(new())).Workers.Should().NotBeEmpty();
        File.GetUnixFileMode(cluster.GetDataDirectory(node)).Should().Be(permissiveMode);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_WithAMissingLogFile_IsRefusedAndNamesTheFile()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await cluster.EnrollWorkerAsync();
        await node.KillAsync();
        var path = Directory.GetFiles(cluster.GetDataDirectory(node), "*.log", SearchOption.AllDirectories).Single();
        File.Delete(path);

        node.Start();

        (await node.WaitForExitAsync()).Should().Be(DirectoryRefusedExitCode, node.Output);
        node.Output.Should().Contain(Path.GetDirectoryName(path));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_OnAnotherClustersDirectory_IsRefusedAndNamesBothClusters()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await node.KillAsync();
        await using var foreignNode = cluster.CreateProcessSharingDataDirectory(node, "-cluster-id", "77");

        foreignNode.Start();

        (await foreignNode.WaitForExitAsync()).Should().Be(DirectoryRefusedExitCode, foreignNode.Output);
        foreignNode.Output.Should().Contain("77");
    }

    // After a restore, the new cluster has the same -cluster-id, node ids and addresses as the old one. A node of the
    // old cluster must not join the new cluster, even if that node has a longer log than the new nodes.
    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_NodeOfAnEarlierClusterWithTheSameClusterId_CannotJoin()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        var (firstNode, oldNode) = (cluster.Nodes[0], cluster.Nodes[2]);
        await cluster.EnrollWorkerAsync();
        await ProcessCluster.WriteUntilIndexAsync(oldNode, 50);
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        var savedDirectory = cluster.GetDataDirectory(oldNode) + "-saved";
        Directory.Move(cluster.GetDataDirectory(oldNode), savedDirectory);
        Directory.Delete(cluster.GetDataDirectory(firstNode), recursive: true);
        Directory.Delete(cluster.GetDataDirectory(cluster.Nodes[1]), recursive: true);
        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
        var newClusterUid = await Eventually.ResultAsync(async () => (await firstNode.ClusterClient.GetClusterStatusAsync(new())).ClusterUid, found => found.Length > 0);
        await oldNode.KillAsync();
        Directory.Delete(cluster.GetDataDirectory(oldNode), recursive: true);
        Directory.Move(savedDirectory, cluster.GetDataDirectory(oldNode));
        var outputLength = oldNode.Output.Length;

        oldNode.Start();

        await Eventually.TrueAsync(() => Task.FromResult(oldNode.Output[outputLength..].Contains(newClusterUid, StringComparison.Ordinal)), () => oldNode.Output);
        await firstNode.WaitUntilReadyAsync();
        (await firstNode.Client.ListWorkersAsync(new())).Workers.Should().BeEmpty();
        var read = async () => await oldNode.Client.ListWorkersAsync(new(), deadline: DateTime.UtcNow.AddSeconds(2));
        await read.Should().ThrowAsync<Grpc.Core.RpcException>();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_WipedNode_IsNotCountedAsAMemberAndTheLogsExplainHowToReadmitIt()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.GetLeaderAsync();
        await cluster.EnrollWorkerAsync();
        var wipedNode = cluster.Nodes.First(node => node != leader);
        await wipedNode.KillAsync();
        Directory.Delete(cluster.GetDataDirectory(wipedNode), recursive: true);

        wipedNode.Start();

        await Eventually.TrueAsync(
            () => Task.FromResult(wipedNode.Output.Contains("readmit", StringComparison.OrdinalIgnoreCase)),
            () => $"the wiped node should say how to readmit it; it printed:\n{wipedNode.Output}");
        await Eventually.TrueAsync(
            () => Task.FromResult(cluster.Nodes.Any(node =>
                node != wipedNode && node.Output.Contains("readmit", StringComparison.OrdinalIgnoreCase))),
            () => "another node should say how to readmit it");

        // Kill a second node. The leader and the wiped node must not form a majority.
        var otherFollower = cluster.Nodes.Single(node => node != leader && node != wipedNode);
        await otherFollower.KillAsync();
        var write = async () => await leader.Client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6202", RaftAddress = "127.0.0.1:7202" }, deadline: DateTime.UtcNow.AddSeconds(10));
        await write.Should().ThrowAsync<Grpc.Core.RpcException>();
    }
}
