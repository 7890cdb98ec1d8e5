using Grpc.Core;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// Tests nodes that are started with different <c>-initial-members</c>. A new cluster forms only when all nodes have
/// the same list. An existing cluster ignores the setting. In both cases a node logs both of the lists that differ.
/// </summary>
[Trait("Category", "Long")]
public sealed class InitialMembersTests
{
    [Fact]
    public async Task FirstStart_WithDifferentInitialMembers_WaitsUntilAllAgree()
    {
        await using var cluster = ProcessCluster.Plan(3);
        var members = cluster.Nodes.Select(MemberEntry).ToArray();
        string[] wrongMembers = [members[0], $"2:127.0.0.1:{FreePorts.Take()}", members[2]];
        await using var misconfigured = cluster.WithOtherInitialMembers(cluster.Nodes[2], wrongMembers);
        cluster.Nodes[0].Start();
        cluster.Nodes[1].Start();
        misconfigured.Start();

        await WaitForOutputAsync(cluster.Nodes[0], $"node 3 at {cluster.Nodes[2].Addresses.Raft}, which was started with -initial-members {string.Join(',', wrongMembers)}, but this node was started with {string.Join(',', members)}");
        await WaitForOutputAsync(misconfigured, $"node 1 at {cluster.Nodes[0].Addresses.Raft}, which was started with -initial-members {string.Join(',', members)}, but this node was started with {string.Join(',', wrongMembers)}");
        foreach (var node in new[] { cluster.Nodes[0], cluster.Nodes[1], misconfigured })
        {
            await AssertRefusesCallsAsync(node);
            await Eventually.ResultAsync(
                async () => (await node.StateAsync()).GetProperty("waitingFor").GetString()!,
                waitingFor => waitingFor.Contains("-initial-members", StringComparison.Ordinal));
        }

        await misconfigured.KillAsync();
        cluster.Nodes[2].Start();
        await cluster.WaitUntilReadyAsync();
        await cluster.EnrollWorkerAsync();
        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle();
    }

    [Fact]
    public async Task FirstStart_WithOneNodeConfiguredAlone_TheOthersKeepWaiting()
    {
        await using var cluster = ProcessCluster.Plan(3);
        await using var alone = cluster.WithOtherInitialMembers(cluster.Nodes[0], MemberEntry(cluster.Nodes[0]));
        alone.Start();
        await alone.WaitUntilReadyAsync();
        await cluster.EnrollWorkerAsync(alone);

        cluster.Nodes[1].Start();
        cluster.Nodes[2].Start();

        foreach (var node in cluster.Nodes.Skip(1))
        {
            await WaitForOutputAsync(node, $"node 1 at {cluster.Nodes[0].Addresses.Raft}, which belongs to a cluster that does not include this node (members: 1)");
            await AssertRefusesCallsAsync(node);
        }

        (await alone.Client.ListWorkersAsync(new(), deadline: Deadline)).Workers.Should().ContainSingle("the node keeps its acknowledged write");
    }

    [Fact]
    public async Task Restart_WithDifferentInitialMembers_KeepsTheStoredMembers()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync();
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
        }

        // The first list has only the node itself, and the second has an unknown node. The third is only reordered,
        // which does not count as a difference.
        var members = cluster.Nodes.Select(MemberEntry).ToArray();
        string[] withUnknownNode = [members[0], members[1], $"9:127.0.0.1:{FreePorts.Take()}"];
        await using var alone = cluster.WithOtherInitialMembers(cluster.Nodes[0], members[0]);
        await using var mixed = cluster.WithOtherInitialMembers(cluster.Nodes[1], withUnknownNode);
        await using var reversed = cluster.WithOtherInitialMembers(cluster.Nodes[2], members.Reverse());
        alone.Start();
        await WaitForOutputAsync(alone, Warning(members[0], members));
        await AssertRefusesCallsAsync(alone);

        mixed.Start();
        await WaitForOutputAsync(mixed, Warning(string.Join(',', withUnknownNode), members));
        await alone.WaitUntilReadyAsync();
        (await alone.Client.ListWorkersAsync(new(), deadline: Deadline)).Workers.Should().ContainSingle("nothing is lost");
        await cluster.EnrollWorkerAsync(mixed);

        reversed.Start();
        await reversed.WaitUntilReadyAsync();
        reversed.Output.Should().NotContain("differs from the members");
        await alone.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.EnrollWorkerAsync(reversed);
                return true;
            },
            () => "the other two are a majority of the three");
    }

    private static DateTime Deadline => DateTime.UtcNow.AddSeconds(10);

    private static string MemberEntry(DriverProcess node) => $"{node.NodeId}:{node.Addresses.Raft}";

    // The values as they appear in the JSON log line.
    private static string Warning(string given, string[] members) => $"\"Given\":\"{given}\",\"Members\":\"{string.Join(',', members)}\"";

    private static Task WaitForOutputAsync(DriverProcess node, string text) => Eventually.TrueAsync(
        () => Task.FromResult(node.Output.Contains(text, StringComparison.Ordinal)), () => $"node {node.NodeId} should log: {text}\nIt printed:\n{node.Output}");

    // Without a majority, the node must refuse both writes and reads.
    private static async Task AssertRefusesCallsAsync(DriverProcess node)
    {
        await node.WaitUntilAnswersAsync();
        var deadline = DateTime.UtcNow.AddSeconds(2);
        var write = async () => await node.Client.RegisterWorkerAsync(new() { GrpcAddress = "127.0.0.1:1", RaftAddress = "127.0.0.1:2" }, deadline: deadline);
        var read = async () => await node.Client.ListWorkersAsync(new(), deadline: deadline);
        (await write.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.DeadlineExceeded);
        (await read.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.DeadlineExceeded);
    }
}
