using Grpc.Core;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// Tests nodes that are started with different <c>-initial-members</c>. A new cluster forms only when all nodes have
/// the same list. An existing cluster ignores the setting. Whether the cluster is new or not, a node that finds a
/// mismatch logs both its own list and the conflicting one.
/// </summary>
[Trait("Category", "Long")]
public sealed class InitialMembersTests
{
    [Fact]
    public async Task FirstStart_WithDifferentInitialMembers_WaitsUntilAllNodesAgree()
    {
        await using var cluster = ProcessCluster.Create(3);
        var members = cluster.Nodes.Select(FormatMember).ToArray();
        string[] wrongMembers = [members[0], $"2:127.0.0.1:{FreePorts.Take()}", members[2]];
        await using var misconfiguredNode = cluster.CreateNodeWithInitialMembers(cluster.Nodes[2], wrongMembers);
        cluster.Nodes[0].Start();
        cluster.Nodes[1].Start();
        misconfiguredNode.Start();

        await cluster.Nodes[0].WaitForOutputAsync($"node 3 at {cluster.Nodes[2].Addresses.Raft}, which was started with -initial-members {string.Join(',', wrongMembers)}, but this node was started with {string.Join(',', members)}");
        await misconfiguredNode.WaitForOutputAsync($"node 1 at {cluster.Nodes[0].Addresses.Raft}, which was started with -initial-members {string.Join(',', members)}, but this node was started with {string.Join(',', wrongMembers)}");
        foreach (var node in new[] { cluster.Nodes[0], cluster.Nodes[1], misconfiguredNode })
        {
            await AssertRefusesCallsAsync(node);
            await Eventually.ResultAsync(
                async () => (await node.GetStateAsync()).GetProperty("waitingFor").GetString()!,
                waitingFor => waitingFor.Contains("-initial-members", StringComparison.Ordinal));
        }

        await misconfiguredNode.KillAsync();
        cluster.Nodes[2].Start();
        await cluster.WaitUntilReadyAsync();
        await cluster.EnrollWorkerAsync();
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
    }

    [Fact]
    public async Task FirstStart_OneNodeConfiguredAsTheOnlyMember_OtherNodesKeepWaiting()
    {
        await using var cluster = ProcessCluster.Create(3);
        await using var singleMemberNode = cluster.CreateNodeWithInitialMembers(cluster.Nodes[0], FormatMember(cluster.Nodes[0]));
        singleMemberNode.Start();
        await singleMemberNode.WaitUntilReadyAsync();
        await cluster.EnrollWorkerAsync(singleMemberNode);

        cluster.Nodes[1].Start();
        cluster.Nodes[2].Start();

        // The message ends with the member ids of node 1's cluster. Node 1 is the only member.
        foreach (var node in cluster.Nodes.Skip(1))
        {
            await node.WaitForOutputAsync($"node 1 at {cluster.Nodes[0].Addresses.Raft}, which belongs to a cluster that does not include this node (members: 1)");
            await AssertRefusesCallsAsync(node);
        }

        (await singleMemberNode.Client.ListWorkersAsync(new(), deadline: Deadline)).Workers.Should().ContainSingle("the node keeps its acknowledged write");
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

        // Restart each node with a changed member list. Node 1 lists only itself. Node 2 lists an unknown node in place
        // of node 3. Node 3 lists the right members in reverse order, which does not count as a difference.
        var members = cluster.Nodes.Select(FormatMember).ToArray();
        string[] membersWithUnknownNode = [members[0], members[1], $"9:127.0.0.1:{FreePorts.Take()}"];
        await using var singleMemberNode = cluster.CreateNodeWithInitialMembers(cluster.Nodes[0], members[0]);
        await using var unknownMemberNode = cluster.CreateNodeWithInitialMembers(cluster.Nodes[1], membersWithUnknownNode);
        await using var reorderedNode = cluster.CreateNodeWithInitialMembers(cluster.Nodes[2], members.Reverse());
        singleMemberNode.Start();
        await singleMemberNode.WaitForOutputAsync(FormatMismatchWarning(members[0], members));
        await AssertRefusesCallsAsync(singleMemberNode);

        unknownMemberNode.Start();
        await unknownMemberNode.WaitForOutputAsync(FormatMismatchWarning(string.Join(',', membersWithUnknownNode), members));
        await singleMemberNode.WaitUntilReadyAsync();
        (await singleMemberNode.Client.ListWorkersAsync(new(), deadline: Deadline)).Workers.Should().ContainSingle("the registered worker must survive the restart");
        await cluster.EnrollWorkerAsync(unknownMemberNode);

        reorderedNode.Start();
        await reorderedNode.WaitUntilReadyAsync();
        reorderedNode.Output.Should().NotContain("differs from the members");
        await singleMemberNode.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.EnrollWorkerAsync(reorderedNode);
                return true;
            },
            () => "the two remaining nodes should form a majority and accept writes");
    }

    private static DateTime Deadline => DateTime.UtcNow.AddSeconds(10);

    private static string FormatMember(DriverProcess node) => $"{node.NodeId}:{node.Addresses.Raft}";

    // Returns the two member lists as they appear in the JSON log line of the warning.
    private static string FormatMismatchWarning(string configuredMembers, string[] storedMembers) => $"\"Given\":\"{configuredMembers}\",\"Members\":\"{string.Join(',', storedMembers)}\"";

    // Without a majority, the node must refuse both writes and reads.
    private static async Task AssertRefusesCallsAsync(DriverProcess node)
    {
        await node.WaitUntilRespondingAsync();
        var deadline = DateTime.UtcNow.AddSeconds(2);
        var write = async () => await node.Client.RegisterWorkerAsync(new() { GrpcAddress = "127.0.0.1:1", RaftAddress = "127.0.0.1:2" }, deadline: deadline);
        var read = async () => await node.Client.ListWorkersAsync(new(), deadline: deadline);
        (await write.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.DeadlineExceeded);
        (await read.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.DeadlineExceeded);
    }
}
