using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

/// <summary>The operator reaches one follower, as through a forwarded port, and none of the addresses that the nodes advertise.</summary>
public sealed class OneAddressTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task MemberCommands_ThroughOneFollower_Work()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-advertise-grpc-addr", $"127.0.0.1:{FreePorts.Take()}", "-election-timeout-min", "2s", "-election-timeout-max", "3s");
        await using var fourth = cluster.CreateJoiningNode(4, [.. cluster.Nodes.Take(2)]);
        await fourth.StartAndWaitUntilRespondingAsync();
        var leaderId = (await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest())).LeaderNodeId;
        var followers = cluster.Nodes.Where(node => node.NodeId != leaderId).ToArray();
        var (reachable, successor) = (followers[0], followers[1]);

        (await RunAsync(0, "members", "add", "4", fourth.Addresses.Raft, "--dry-run")).Should().Contain("would be a member");
        (await RunAsync(0, "members", "add", "4", fourth.Addresses.Raft)).Should().Contain("is a member");
        (await RunAsync(0, "leader", "transfer", $"{successor.NodeId}")).Should().Be($"node {successor.NodeId} leads\n");
        (await RunAsync(ExitCode.NotFound, "members", "remove", "9", "--yes")).Should().Contain("node 9 is not a member");
        (await RunAsync(ExitCode.Refused, "members", "remove", $"{successor.NodeId}", "--yes")).Should().Contain("transfer leadership first");
        (await RunAsync(ExitCode.Refused, "members", "readmit", "4", new string('0', 32))).Should().Contain("runs with incarnation");
        (await RunAsync(0, "members", "remove", $"{reachable.NodeId}", "--yes")).Should().Contain("is no longer a member");
        await reachable.WaitForOutputAsync("MemberService/RemoveMember");

        async Task<string> RunAsync(ExitCode expected, params string[] arguments)
        {
            var run = await InProcessCli.RunAsync([.. arguments, "--address", reachable.Addresses.Grpc, "--timeout", "30s"]);
            run.ExitCode.Should().Be((int)expected, run.Errors);
            return run.Output + run.Errors;
        }
    }
}
