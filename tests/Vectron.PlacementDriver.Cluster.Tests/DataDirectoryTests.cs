using System.Runtime.Versioning;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Tests how a node protects its data directory, and which directories it refuses.</summary>
public sealed class DataDirectoryTests
{
    /// <summary>The exit code for a refused data directory.</summary>
    private const int DirectoryRefused = 3;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    [Fact]
    public async Task Start_SecondProcessOnTheSameDirectory_IsRefused()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var running = cluster.Nodes[0];
        await using var second = cluster.SecondProcessOn(running);

        second.Start();

        (await second.WaitForExitAsync()).Should().Be(DirectoryRefused, second.Output);
        second.Output.Should().Contain(cluster.DataDirectoryOf(running));
        running.IsRunning.Should().BeTrue();
    }

    // The log and the snapshots contain the cluster's state, which other users of the machine must not read.
    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Start_CreatesADirectoryThatOnlyItsOwnerCanRead()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        await cluster.EnrollWorkerAsync();
        var directory = new DirectoryInfo(cluster.DataDirectoryOf(cluster.Nodes[0]));

        directory.EnumerateFileSystemInfos("*", SearchOption.AllDirectories).Append(directory)
            .Where(entry => (entry.UnixFileMode & ~OwnerOnly) != UnixFileMode.None)
            .Select(entry => $"{entry.FullName}: {entry.UnixFileMode}").Should().BeEmpty();
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Start_DirectoryWithAWiderMode_WorksAndKeepsTheMode()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await cluster.EnrollWorkerAsync();
        await node.KillAsync();
        const UnixFileMode wide = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        File.SetUnixFileMode(cluster.DataDirectoryOf(node), wide);

        node.Start();
        await node.WaitUntilReadyAsync();

        (await node.Client.ListWorkersAsync(new())).Workers.Should().NotBeEmpty();
        File.GetUnixFileMode(cluster.DataDirectoryOf(node)).Should().Be(wide);
    }

    [Theory]
    [InlineData("checkpoint", 1)]
    [InlineData("state", 1)]
    [InlineData("*.log", FeatureLevels.Newest)]
    public async Task Start_WithAMissingLogFile_IsRefusedAndNamesTheFile(string file, int featureLevel)
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-max-feature-level", $"{featureLevel}");
        var node = cluster.Nodes[0];
        await cluster.EnrollWorkerAsync();
        await node.KillAsync();
        var path = Directory.GetFiles(cluster.DataDirectoryOf(node), file, SearchOption.AllDirectories).Single();
        File.Delete(path);

        node.Start();

        (await node.WaitForExitAsync()).Should().Be(DirectoryRefused, node.Output);
        node.Output.Should().Contain(featureLevel == 1 ? path : Path.GetDirectoryName(path));
    }

    [Fact]
    public async Task Start_OnAnotherClustersDirectory_IsRefusedAndNamesBothClusters()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await node.KillAsync();
        await using var foreignNode = cluster.SecondProcessOn(node, "-cluster-id", "77");

        foreignNode.Start();

        (await foreignNode.WaitForExitAsync()).Should().Be(DirectoryRefused, foreignNode.Output);
        foreignNode.Output.Should().Contain("77");
    }

    // A restore keeps the -cluster-id, the node ids and the addresses. The old node has the longer log.
    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_NodeOfAnEarlierClusterWithTheSameNumber_CannotJoin()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        var (first, oldNode) = (cluster.Nodes[0], cluster.Nodes[2]);
        await cluster.EnrollWorkerAsync();
        await ProcessCluster.WriteUntilAsync(oldNode, 50);
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        var saved = cluster.DataDirectoryOf(oldNode) + "-saved";
        Directory.Move(cluster.DataDirectoryOf(oldNode), saved);
        Directory.Delete(cluster.DataDirectoryOf(first), recursive: true);
        Directory.Delete(cluster.DataDirectoryOf(cluster.Nodes[1]), recursive: true);
        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
        var uid = await Eventually.ResultAsync(async () => (await first.Operator.GetClusterStatusAsync(new())).ClusterUid, found => found.Length > 0);
        await oldNode.KillAsync();
        Directory.Delete(cluster.DataDirectoryOf(oldNode), recursive: true);
        Directory.Move(saved, cluster.DataDirectoryOf(oldNode));
        var outputLength = oldNode.Output.Length;

        oldNode.Start();

        await Eventually.TrueAsync(() => Task.FromResult(oldNode.Output[outputLength..].Contains(uid, StringComparison.Ordinal)), () => oldNode.Output);
        await first.WaitUntilReadyAsync();
        (await first.Client.ListWorkersAsync(new())).Workers.Should().BeEmpty();
        var read = async () => await oldNode.Client.ListWorkersAsync(new(), deadline: DateTime.UtcNow.AddSeconds(2));
        await read.Should().ThrowAsync<Grpc.Core.RpcException>();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_OfAWipedNode_DoesNotCountAsAMemberAndBothSidesLogWhy()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await cluster.EnrollWorkerAsync();
        var victim = cluster.Nodes.First(node => node != leader);
        await victim.KillAsync();
        Directory.Delete(cluster.DataDirectoryOf(victim), recursive: true);

        victim.Start();

        await Eventually.TrueAsync(
            () => Task.FromResult(victim.Output.Contains("readmit", StringComparison.OrdinalIgnoreCase)),
            () => $"the wiped node should say how to readmit it; it printed:\n{victim.Output}");
        await Eventually.TrueAsync(
            () => Task.FromResult(cluster.Nodes.Any(node =>
                node != victim && node.Output.Contains("readmit", StringComparison.OrdinalIgnoreCase))),
            () => "another node should say how to readmit it");

        // Kill a second node. The leader and the wiped node must not form a majority.
        var other = cluster.Nodes.Single(node => node != leader && node != victim);
        await other.KillAsync();
        var write = async () => await leader.Client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6202", RaftAddress = "127.0.0.1:7202" }, deadline: DateTime.UtcNow.AddSeconds(10));
        await write.Should().ThrowAsync<Grpc.Core.RpcException>();
    }
}
