using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// A node that lost its data directory is readmitted, either by an operator or automatically by the leader.
/// </summary>
[Trait("Category", "Long")]
public sealed class ReadmissionTests
{
    [Fact]
    public async Task Readmit_WipedNode_RestoresTheNodesStateAndLetsItVote()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.GetLeaderAsync();
        await cluster.EnrollWorkerAsync();
        var wipedNode = cluster.Nodes.First(node => node != leader);
        var otherFollower = cluster.Nodes.Single(node => node != leader && node != wipedNode);
        await wipedNode.KillAsync();
        Directory.Delete(cluster.GetDataDirectory(wipedNode), recursive: true);
        wipedNode.Start();
        var readmitHint = new System.Text.RegularExpressions.Regex($"readmit node {wipedNode.NodeId} with incarnation ([0-9a-f]{{32}})");
        await Eventually.TrueAsync(
            () => Task.FromResult(readmitHint.IsMatch(wipedNode.Output)),
            () => $"the wiped node should say how to readmit it; it printed:\n{wipedNode.Output}");
        var incarnation = readmitHint.Match(wipedNode.Output).Groups[1].Value;

        (await otherFollower.ReadmitAsync(wipedNode.NodeId, new string('0', 32))).Code
            .Should().Be(1, "no node has that incarnation");
        (await otherFollower.ReadmitAsync(wipedNode.NodeId, "nonsense")).Code.Should().Be(2);
        var firstResult = await ReadmitWhenAvailableAsync(otherFollower, wipedNode.NodeId, incarnation);
        firstResult.Code.Should().Be(0, firstResult.Output);
        await wipedNode.WaitUntilReadyAsync();
        var repeatedResult = await ReadmitWhenAvailableAsync(otherFollower, wipedNode.NodeId, incarnation);
        repeatedResult.Code.Should().Be(0, repeatedResult.Output);
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();

        await leader.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.EnrollWorkerAsync(wipedNode);
                return true;
            },
            () => "the readmitted node and one other node should form a majority");
    }

    [Fact]
    public async Task WipedNode_WhileAllOtherNodesAreRunning_IsReadmittedAutomatically()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.GetLeaderAsync();
        await cluster.EnrollWorkerAsync();
        var wipedNode = cluster.Nodes.First(node => node != leader);
        await wipedNode.KillAsync();
        Directory.Delete(cluster.GetDataDirectory(wipedNode), recursive: true);

        wipedNode.Start();

        await wipedNode.WaitUntilReadyAsync();

        // Only the leader logs this message. Check both other nodes, because the first leader may have resigned while
        // it had only one follower.
        await Eventually.TrueAsync(
            () => Task.FromResult(cluster.Nodes.Any(node =>
                node != wipedNode && node.Output.Contains("restarted with an empty data directory", StringComparison.Ordinal))),
            () => $"the leader should log that it found the wiped node; the first leader printed:\n{leader.Output}");
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        await leader.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.EnrollWorkerAsync(wipedNode);
                return true;
            },
            () => "the readmitted node and one other node should form a majority");
    }

    // Retries while the command fails with Unavailable, and returns any other result at once. A leader with only one
    // follower resigns if even one append is late, and the command does not wait for the next leader.
    private static Task<(int Code, string Output)> ReadmitWhenAvailableAsync(DriverProcess viaNode, ulong nodeId, string incarnation) =>
        Eventually.ResultAsync(
            () => viaNode.ReadmitAsync(nodeId, incarnation),
            result => !result.Output.Contains("(Unavailable)", StringComparison.Ordinal));
}
