using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>A cluster that leaves out fields about risks is refused before anything is judged or changed.</summary>
public sealed class VersionGuardTests
{
    [Theory]
    [InlineData("status")]
    [InlineData("doctor")]
    [InlineData("workers")]
    [InlineData("shards")]
    [InlineData("collections")]
    [InlineData("can-stop 1")]
    [InlineData("explain 1")]
    [InlineData("plan")]
    [InlineData("moves")]
    [InlineData("history --by tom")]
    [InlineData("haproxy-config")]
    [InlineData("scrub docs")]
    [InlineData("scrub --all --follow")]
    [InlineData("worker confirm 1 --yes")]
    [InlineData("worker drain 1 --yes")]
    [InlineData("worker drain 1 --dry-run")]
    [InlineData("worker drain 1 --yes --wait")]
    [InlineData("worker decommission 1 --yes")]
    [InlineData("collections split docs --shards 2 --yes")]
    [InlineData("repair docs --yes")]
    [InlineData("leader transfer 2")]
    [InlineData("access revoke tom")]
    [InlineData("access revoke tom --dry-run")]
    [InlineData("placement set docs --replication-factor 1 --yes")]
    [InlineData("settings set max_moves=1")]
    public async Task Command_WithAnOldNode_IsRefused(string line)
    {
        var run = await RunAsync(line, CreateStatus("2.0.0+1f2e3d4c", featureLevel: 12));

        (run.ExitCode, run.Output).Should().Be(((int)ExitCode.Refused, ""));
        run.Errors.Should().Contain("node 1 runs 2.0.0+1f2e3d4c, but this vectron-pd needs 3.0.0 or later");
    }

    [Fact]
    public async Task Change_InAClusterThatIsHeldBack_IsRefused_ButTheStatusIsShown()
    {
        var status = CreateStatus("3.0.0+1f2e3d4c", featureLevel: 12);

        var change = await RunAsync("worker drain 1 --yes", status);

        change.ExitCode.Should().Be((int)ExitCode.Refused);
        change.Errors.Should().Contain("at feature level 12").And.Contain("without -max-feature-level");
        (await RunAsync("status", status)).Output.Should().Contain("feature level 12");
    }

    [Fact]
    public async Task OldMember_ThatIsDead_IsNoObstacle()
    {
        var status = CreateStatus("3.0.0", featureLevel: 13);
        status.Nodes.Add(new NodeStatus { NodeId = 2, Member = true, Version = "1.4.0", Problem = "no answer" });

        (await RunAsync("status", status)).ExitCode.Should().Be(0);
    }

    private static GetClusterStatusResponse CreateStatus(string version, uint featureLevel) => new()
    {
        AnsweringNodeId = 1,
        LeaderNodeId = 1,
        FeatureLevel = featureLevel,
        Counts = new ClusterCounts(),
        Sizes = new ClusterSizes(),
        Health = new ClusterHealth { Status = "healthy" },
        Nodes =
        {
            new NodeStatus
            {
                NodeId = 1, Member = true, Role = "leader", Version = version, MaxFeatureLevel = featureLevel,
            },
        },
    };

    private static async Task<CliRun> RunAsync(string line, GetClusterStatusResponse status)
    {
        await using var node = await FakeDriverNode.StartAsync(_ => status);
        return await InProcessCli.RunAsync([.. line.Split(' '), "--address", node.Address, "--timeout", "50s"]);
    }
}
