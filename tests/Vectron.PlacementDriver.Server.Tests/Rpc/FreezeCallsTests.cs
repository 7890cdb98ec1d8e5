using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Watching;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Heartbeat responses of a cluster whose state is older than what the workers run.</summary>
public sealed class FreezeCallsTests : ServiceFixture
{
    [Fact]
    public async Task Heartbeat_WithAShardIdThatWasNeverIssued_FreezesTheClusterAndGetsAnEmptyList()
    {
        await AddWorkersAsync(1);

        var answer = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", RunningShards = { 77 } });

        Replication.Current.Freeze.Should().NotBeNull();
        (answer.Ok, answer.Message).Should().Be((true, "[]"), "workers ignore an empty list: nothing is deleted");
    }
    [Fact]
    public async Task Heartbeat_WithAnUnissuedShardIdFromOneOfSeveralWorkers_GetsAnEmptyListWithoutAFreeze()
    {
        await AddWorkersAsync(2);

        var answer = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", RunningShards = { 77 } });

        Replication.Current.Freeze.Should().BeNull();
        (answer.Ok, answer.Message).Should().Be((true, "[]"), "the driver's state may be outdated, and the worker may rightly hold the shard");
        StateMessages.Of(Replication.Current.Workers[1]).ShowsLaterState.Should().BeTrue();
        HealthReport.Of(Replication.Current).CountOf(WorkerHealth.Impaired).Should().Be(1);
    }
}
