using System.Text.Json;
using Grpc.Core;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>The first address is node 1, which is cut off. Commands must show what the majority sees.</summary>
public sealed class CutOffNodeTests
{
    private const ulong NoLeader = 0;

    [Theory]
    [InlineData(NoLeader, 3, 1)] // It is alone.
    [InlineData(NoLeader, 3, 2)] // Only its link to the leader is down.
    [InlineData(3, 3, 2)] // It has not missed its leader yet.
    [InlineData(1, 3, 1)] // It still believes that it leads.
    [InlineData(NoLeader, NoLeader, 1)] // The majority is holding an election.
    public async Task Members_ShowsTheMajority(ulong believedLeader, ulong leader, ulong reachedNode)
    {
        await using var cutOff = await StartCutOffAsync(CreateStatus(1, believedLeader, reachedNode));
        await using var healthy = await StartHealthyAsync(leader);

        var run = await InProcessCli.RunAsync("members", "-o", "json", "-a", $"{cutOff.Address},{healthy.Address}");

        using var json = JsonDocument.Parse(run.Output);
        json.RootElement.GetProperty("leaderNodeId").GetUInt64().Should().Be(leader);
        json.RootElement.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("problem").GetString())
            .Should().Equal("does not answer", "", "");
    }

    [Fact]
    public async Task Doctor_BlamesOnlyTheNodeThatIsCutOff()
    {
        await using var cutOff = await StartCutOffAsync(CreateStatus(1, NoLeader, reachedNode: 1));
        await using var healthy = await StartHealthyAsync(leader: 3);

        var run = await InProcessCli.RunAsync("doctor", "-a", $"{cutOff.Address},{healthy.Address}");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().Contain("node 1 at").And.NotContainAny("no leader", "node 2 at", "node 3 at");
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("status")]
    [InlineData("doctor")]
    public async Task Command_WhenTheFirstNodeUsesUpTheTimeout_ReportsNoOutage(string command)
    {
        var status = CreateStatus(1, NoLeader, reachedNode: 1);
        await using var cutOff = await StartCutOffAsync(status, leaderWait: Timeout.InfiniteTimeSpan);
        await using var healthy = await StartHealthyAsync(leader: 3);

        var run = await InProcessCli.RunAsync(command, "--timeout", "2s", "-a", $"{cutOff.Address},{healthy.Address}");

        run.Output.Should().Contain("node 1 at").And.NotContainAny("no leader", "not responding");
    }

    private static async Task<FakeDriverNode> StartHealthyAsync(ulong leader)
    {
        var node = await FakeDriverNode.StartAsync(_ => CreateStatus(2, leader, reachedNode: 3));

        // On a busy machine, a node's first call can take longer than the commands wait for it.
        await InProcessCli.RunAsync("members", "--timeout", "1m", "-a", node.Address);
        return node;
    }

    // Like a real node without a leader, it answers local reads only.
    private static Task<FakeDriverNode> StartCutOffAsync(
        GetClusterStatusResponse status, TimeSpan leaderWait = default) =>
        FakeDriverNode.StartAsync(async (_, context) =>
        {
            if (context.RequestHeaders.GetValue("consistency") == "local")
            {
                return status;
            }

            await Task.Delay(leaderWait, context.CancellationToken);
            throw new RpcException(new Status(StatusCode.Unavailable, "no leader is known"));
        });

    private static GetClusterStatusResponse CreateStatus(ulong answeringNode, ulong leader, ulong reachedNode)
    {
        var status = new GetClusterStatusResponse
        {
            AnsweringNodeId = answeringNode,
            LeaderNodeId = leader,
            Counts = new ClusterCounts(),
            Sizes = new ClusterSizes(),
            Health = new ClusterHealth(),
        };
        for (var id = 1UL; id <= 3; id++)
        {
            var node = new NodeStatus { NodeId = id, Member = true, RaftAddress = $"pd{id}.test:7001" };
            if (id == answeringNode || id == reachedNode)
            {
                node.Role = id == leader ? "leader" : "follower";
            }
            else
            {
                node.Problem = "does not answer";
            }

            status.Nodes.Add(node);
        }

        ClusterVerdict.Complete(status, addressFindings: [], isServing: leader != NoLeader);
        return status;
    }
}
