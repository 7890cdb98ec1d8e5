using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Tests what the commands say while workers or nodes are dead, or a drain is under way.</summary>
[Trait("Category", "Long")]
public sealed class OutageMessagesTests
{
    [Fact]
    public async Task Commands_WithEveryWorkerDead_BlameTheWorkers()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("");
        await fixture.KillWorkerAsync(1);

        var route = await InProcessCli.RunAsync("route", "docs", "v1", "--timeout", "2s", "--address", fixture.GrpcAddress);

        route.ExitCode.Should().Be(5, route.ToString());
        route.Errors.Should().Contain("has no healthy replica").And.NotContain("no answer");
        (await fixture.RunAsync("status")).Output.Should().Contain("health       outage: no shard is served");
        (await fixture.RunJsonAsync("status")).GetProperty("health").GetString().Should().Be("degraded");
    }

    [Fact]
    public async Task Verify_WithADeadNode_SaysThatItIsIncomplete()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.GetLeaderAsync();
        var dead = cluster.Nodes.First(node => node != leader);
        await dead.KillAsync();

        var run = await InProcessCli.RunAsync("verify", "--timeout", "4s", "--address", leader.Addresses.Grpc);

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().Contain("was not compared: nothing is listening there").And.NotContain("Exception")
            .And.EndWith("incomplete: no fault was found, but 1 node could not be checked\n");
    }

    [Fact]
    public async Task Drain_Repeated_WarnsOfNoLoss()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("", "", "", "", "");
        await fixture.Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        var shard = (await fixture.GetPictureAsync()).Shards.Values.First(shard => shard.Replicas.Contains(1UL));

        // A copy that is not known to be complete, like the new replica of a move.
        await fixture.Client.Admin.MarkCopiesAsync(new MarkCopiesRequest { WorkerId = $"{shard.Replicas.First(id => id != 1)}", ShardIds = { shard.ShardId } });
        var run = await fixture.RunAsync("worker", "drain", "1");

        run.ExitCode.Should().Be(0, run.ToString());
        run.Errors.Should().NotContain("the copy that is given up");
    }

    [Fact]
    public async Task Scheduling_WhenTheFreezeMayEnd_PrintsTheWordsThatRestoreNames()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("");
        await fixture.Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" });
        await fixture.Client.Admin.DeclareRestoreAsync(new DeclareRestoreRequest());

        (await fixture.RunAsync("scheduling")).Output.Should().EndWith("Nothing prevents ending the freeze: run 'vectron-pd freeze leave'.\n");
    }
}
