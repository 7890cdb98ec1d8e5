
namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// A node that lost its data directory is readmitted, either by an operator or automatically by the leader.
/// </summary>
[Trait("Category", "Long")]
public sealed class ReadmissionTests
{
    [Fact]
    public async Task Readmit_OfAWipedNode_RestoresItsStateAndItsVote()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await cluster.EnrollWorkerAsync();
        var wiped = cluster.Nodes.First(node => node != leader);
        var other = cluster.Nodes.Single(node => node != leader && node != wiped);
        await wiped.KillAsync();
        Directory.Delete(cluster.DataDirectoryOf(wiped), recursive: true);
        wiped.Start();
        var readmitHint = new System.Text.RegularExpressions.Regex($"readmit node {wiped.NodeId} with incarnation ([0-9a-f]{{32}})");
        await Eventually.TrueAsync(
            () => Task.FromResult(readmitHint.IsMatch(wiped.Output)),
            () => $"the wiped node should say how to readmit it; it printed:\n{wiped.Output}");
        var incarnation = readmitHint.Match(wiped.Output).Groups[1].Value;

        (await ReadmitAsync(other, wiped.NodeId, new string('0', 32))).Code.Should().Be(1, "no node has that incarnation");
        (await ReadmitAsync(other, wiped.NodeId, "nonsense")).Code.Should().Be(2);
        var readmitted = await ReadmitAsync(other, wiped.NodeId, incarnation);
        readmitted.Code.Should().Be(0, readmitted.Output);
        await wiped.WaitUntilReadyAsync();
        var again = await ReadmitAsync(other, wiped.NodeId, incarnation);
        again.Code.Should().Be(0, again.Output);
        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle();

        await leader.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.EnrollWorkerAsync(wiped);
                return true;
            },
            () => "the readmitted node and one other node form a majority");
    }

    [Fact]
    public async Task WipedNode_WhileAllOthersServe_IsReadmittedAutomatically()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await cluster.EnrollWorkerAsync();
        var wiped = cluster.Nodes.First(node => node != leader);
        await wiped.KillAsync();
        Directory.Delete(cluster.DataDirectoryOf(wiped), recursive: true);

        wiped.Start();

        await wiped.WaitUntilReadyAsync();
        leader.Output.Should().Contain("restarted with an empty data directory");
        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle();
        await leader.KillAsync();
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.EnrollWorkerAsync(wiped);
                return true;
            },
            () => "the readmitted node and one other node form a majority");
    }

    internal static async Task<(int Code, string Output)> ReadmitAsync(DriverProcess through, ulong nodeId, string incarnation)
    {
        var (code, output, error) = await DriverProgram.RunAsync(
            "readmit", "-grpc-addr", through.Addresses.Grpc, $"{nodeId}", incarnation);
        return (code, output + error);
    }
}
