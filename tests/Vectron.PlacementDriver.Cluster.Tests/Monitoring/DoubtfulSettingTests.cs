using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

[Trait("Category", "Long")]
public sealed class DoubtfulSettingTests
{
    [Fact]
    public async Task TimeWithoutAUnit_IsLoggedOnce_AndAnotherNodeReportsIt()
    {
        await using var cluster = ProcessCluster.Create(3);
        var doubter = cluster.Nodes[2];
        doubter.Environment["VECTRON_PD_STALE_ROUTES"] = "600";
        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();

        var status = await Eventually.ResultAsync(
            () => cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest()).ResponseAsync,
            answer => answer.Nodes.Count(node => node.Version.Length > 0) == 3);

        status.Nodes.Where(node => node.DoubtfulSettings.Count > 0).Should().ContainSingle()
            .Which.NodeId.Should().Be(doubter.NodeId);
        await doubter.WaitForOutputAsync("means 0.6 s");
        doubter.OutputLines.Should().ContainSingle(line => line.Text.Contains("means 0.6 s", StringComparison.Ordinal));
    }
}
