using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

/// <summary>
/// Node 1 leads, and has replaced node 3 with node 4. Node 3 never got that log entry, but all nodes still answer it.
/// </summary>
public sealed class RemovedNodeTests : IAsyncLifetime
{
    private const ulong NoLeader = 0;
    private const long RemovalIndex = 10;
    private const string Warning = "its list of members may be out of date";

    private readonly string closedAddress = $"127.0.0.1:{FreePorts.Take()}";
    private FakeDriverNode leader = null!;
    private FakeDriverNode node3 = null!;
    private GetClusterStatusResponse leaderStatus = new();
    private GetClusterStatusResponse node3Status = new();
    private bool isNode3AMember;

    public async Task InitializeAsync()
    {
        leader = await FakeDriverNode.StartAsync(_ => leaderStatus);
        node3 = await FakeDriverNode.StartAsync((_, context) =>
            isNode3AMember || context.RequestHeaders.GetValue("consistency") == "local"
                ? Task.FromResult<IMessage>(node3Status)
                : throw new RpcException(new Status(StatusCode.Unavailable, "no leader is known")));
        leaderStatus = CreateStatus(answeringNode: 1, members: [1, 2, 4]);
        node3Status = CreateStatus(answeringNode: 3, members: [1, 2, 3, 4]);

        // On a busy machine, a node's first call can take longer than the commands wait for it.
        await InProcessCli.RunAsync("members", "--timeout", "1m", "-a", leader.Address);
    }

    public async Task DisposeAsync()
    {
        await leader.DisposeAsync();
        await node3.DisposeAsync();
    }

    [Theory]
    [InlineData(1, false)] // It has not missed its leader yet.
    [InlineData(1, true)]
    [InlineData(NoLeader, false)]
    public async Task Members_AsksAMember(ulong believedLeader, bool isLeaderGivenToo)
    {
        node3Status.LeaderNodeId = believedLeader;
        var addresses = isLeaderGivenToo ? $"{node3.Address},{leader.Address}" : node3.Address;

        var run = await InProcessCli.RunAsync("members", "-o", "json", "-a", addresses);

        ListNodes(run).Should().Equal(1, 2, 4);
        run.Errors.Should().BeEmpty();
    }

    [Fact]
    public async Task HaproxyConfig_ListsTheNewMembers()
    {
        var ports = $"{FreePorts.Take()},{FreePorts.Take()},{FreePorts.Take()}";

        var run = await InProcessCli.RunAsync("haproxy-config", "--http-port", ports, "-a", node3.Address);

        run.Output.Should().ContainAll("server pd1 ", "server pd2 ", "server pd4 ").And.NotContain("pd3");
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("status")]
    [InlineData("doctor")]
    public async Task OtherCommands_DescribeTheNewMembers(string command)
    {
        leaderStatus.Nodes.Single(node => node.NodeId == 4).Problem = "does not answer";
        leaderStatus.Health = new ClusterHealth();
        ClusterVerdict.Complete(leaderStatus, addressFindings: [], isServing: true);

        var run = await InProcessCli.RunAsync(command, "--timeout", "3s", "-a", node3.Address);

        run.Output.Should().Contain("node 4 at");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Members_WhenNoMemberAnswers_Warns()
    {
        node3Status.LeaderNodeId = NoLeader;
        node3Status.Nodes[0].GrpcAddress = closedAddress;

        var run = await InProcessCli.RunAsync("members", "-o", "json", "-a", node3.Address);

        ListNodes(run).Should().Equal(1, 2, 3, 4);
        run.Errors.Should().ContainAll("warning: node 3", Warning);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Members_WhenAnAddressLeadsToAnotherCluster_IgnoresItAndWarns()
    {
        node3Status.LeaderNodeId = NoLeader;
        leaderStatus.ClusterUid = "other";

        var run = await InProcessCli.RunAsync("members", "-o", "json", "-a", node3.Address);

        ListNodes(run).Should().Equal(1, 2, 3, 4);
        run.Errors.Should().Contain(Warning);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Members_BehindAForwardedPort_WarnsOnlyAtARemovedNode(bool isMember)
    {
        isNode3AMember = isMember;
        node3Status.Nodes[0].GrpcAddress = closedAddress;

        var run = await InProcessCli.RunAsync("members", "-a", node3.Address);

        run.ExitCode.Should().Be(0);
        run.Errors.Contains(Warning, StringComparison.Ordinal).Should().Be(!isMember, run.Errors);
    }

    private static ulong[] ListNodes(CliRun run)
    {
        using var json = JsonDocument.Parse(run.Output);
        var nodes = json.RootElement.GetProperty("nodes").EnumerateArray();
        return [.. nodes.Select(node => node.GetProperty("nodeId").GetUInt64())];
    }

    private GetClusterStatusResponse CreateStatus(ulong answeringNode, ulong[] members)
    {
        var status = new GetClusterStatusResponse
        {
            ClusterUid = "ours",
            AnsweringNodeId = answeringNode,
            LeaderNodeId = 1,
            AppliedIndex = GetIndex(answeringNode),
            Counts = new ClusterCounts(),
            Sizes = new ClusterSizes(),
            Health = new ClusterHealth(),
        };
        status.Nodes.AddRange(members.Select(id => new NodeStatus
        {
            NodeId = id,
            Member = true,
            Role = id == 1 ? "leader" : "follower",
            GrpcAddress = id == 1 ? leader.Address : closedAddress,
            RaftAddress = $"pd{id}.test:7001",
            CommitIndex = GetIndex(id),
            AppliedIndex = GetIndex(id),
        }));
        ClusterVerdict.Complete(status, addressFindings: [], isServing: true);
        return status;
    }

    private static long GetIndex(ulong nodeId) => nodeId == 3 ? RemovalIndex - 1 : RemovalIndex;
}
