using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

/// <summary>An operator changes and restarts the driver's nodes while clients keep writing.</summary>
[Trait("Category", "Long")]
public sealed class MembersUnderWritesTests
{
    private const int WritesBetweenSteps = 30;

    [LinuxFact("sends signals")]
    public async Task Members_AddedRemovedReplacedAndRestarted_NoWriteFailsOrIsLost()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        var leader = await cluster.GetLeaderAsync();
        var followers = cluster.Nodes.Where(node => node != leader).ToArray();
        await using var fourthNode = cluster.CreateJoiningNode(4, followers);
        await using var fifthNode = cluster.CreateJoiningNode(5, [followers[1], fourthNode]);

        // The leader will be replaced. It is listed first, so that clients keep calling it for as long as they can.
        DriverProcess[] nodes = [leader, .. followers, fourthNode, fifthNode];
        var addresses = nodes.Select(node => node.Addresses.Grpc).ToArray();
        await using var writers = new RateLimitedWriters("writer", addresses);
        await writers.WaitForMoreWritesAsync(WritesBetweenSteps);

        await fourthNode.StartAndWaitUntilRespondingAsync();

        // The replaced leader keeps running, and must not answer from its stale state.
        await ChangeMembersAsync("members", "replace", $"{leader.NodeId}", "4", fourthNode.Addresses.Raft, "--yes");
        await fourthNode.WaitUntilReadyAsync();

        var deadNode = followers[0];
        await deadNode.KillAsync();
        await fifthNode.StartAndWaitUntilRespondingAsync();
        await ChangeMembersAsync("members", "add", "5", fifthNode.Addresses.Raft);
        await fifthNode.WaitUntilReadyAsync();
        await ChangeMembersAsync("members", "remove", $"{deadNode.NodeId}", "--yes");

        DriverProcess[] members = [followers[1], fourthNode, fifthNode];
        foreach (var node in members)
        {
            node.SendSignal(Signals.Terminate);
            (await node.WaitForExitAsync()).Should().Be(0, node.Output);
            await writers.WaitForMoreWritesAsync(WritesBetweenSteps);
            node.Start();
            await node.WaitUntilReadyAsync();
        }

        await writers.StopAsync();
        writers.Failures.Should().BeEmpty();
        foreach (var node in members)
        {
            (await node.GetCollectionNamesAsync()).Order(StringComparer.Ordinal).Should().Equal(
                writers.AcknowledgedCollections.Order(StringComparer.Ordinal), "node {0} must have every acknowledged write", node.NodeId);
        }

        using var membersJson = JsonDocument.Parse((await InProcessCli.RunAsync(
            "members", "-o", "json", "--address", string.Join(',', members.Select(node => node.Addresses.Grpc)))).Output);
        membersJson.RootElement.GetProperty("nodes").EnumerateArray().Where(node => node.GetProperty("member").GetBoolean())
            .Select(node => node.GetProperty("nodeId").GetUInt64()).Should().BeEquivalentTo(members.Select(node => node.NodeId));

        var history = await InProcessCli.RunAsync(
            "history", "--subject", "cluster", "--address", members[0].Addresses.Grpc);
        history.Output.Should().Match(
            $"*anonymous at *node 4 was added*node 5 was added*node {deadNode.NodeId} was removed*")
            .And.Contain($"node {leader.NodeId} was removed");

        async Task ChangeMembersAsync(params string[] arguments)
        {
            // Retry, because a new node may be too busy to answer in time.
            _ = await Eventually.ResultAsync(
                () => InProcessCli.RunAsync([.. arguments, "--address", string.Join(',', addresses)]), run => run.ExitCode == 0);
            await writers.WaitForMoreWritesAsync(WritesBetweenSteps);
        }
    }
}
