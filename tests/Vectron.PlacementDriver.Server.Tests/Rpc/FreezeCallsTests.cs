using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>
/// Tests heartbeat responses when a worker reports a newer state than the driver has. In these tests, a worker reports
/// a shard id that the driver has not issued yet.
/// </summary>
public sealed class FreezeCallsTests : ServiceFixture
{
    [Fact]
    public async Task Heartbeat_WhenTheOnlyWorkerReportsAnUnissuedShardId_FreezesTheClusterAndReturnsNoAssignments()
    {
        await AddWorkersAsync(1);

        var response = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", RunningShards = { 77 } });

        Replication.Current.Freeze.Should().NotBeNull();
        (response.Ok, response.Message).Should().Be((true, "[]"), "workers ignore an empty assignment list, so they delete nothing");
    }
    [Fact]
    public async Task Heartbeat_WhenOneOfSeveralWorkersReportsAnUnissuedShardId_ReturnsNoAssignmentsWithoutFreezing()
    {
        await AddWorkersAsync(2);

        var response = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", RunningShards = { 77 } });

        Replication.Current.Freeze.Should().BeNull();
        (response.Ok, response.Message).Should().Be((true, "[]"), "the driver's state may be outdated, and the worker may legitimately hold the shard");
        StateMessages.Of(Replication.Current.Workers[1]).ShowsLaterState.Should().BeTrue();
        HealthReport.Of(Replication.Current).CountOf(WorkerHealth.Impaired).Should().Be(1);
    }
}
