using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

public sealed class LoadSheddingTests : ServiceFixture
{
    [Fact]
    public async Task UnderOverload_OnlyCreationsAndAConnectionBeyondItsShareAreRefused()
    {
        await AddWorkersAsync(3);
        var creation = new CreateCollectionRequest { Name = "docs", Dimension = 4 };
        await Client.CreateCollectionAsync(creation);
        SimulateWriteOverload();

        (await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" })).Ok.Should().BeTrue();
        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().HaveCount(3);
        (await Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" })).Success.Should().BeTrue();
        (await GetFailureStatusAsync(Client.CreateCollectionAsync(creation)))
            .StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }

    [Fact]
    public async Task UnderOverload_AConnectionWithManyWritesInFlight_IsRefusedWithAReason()
    {
        await AddWorkersAsync(1);
        SimulateWriteOverload();
        Replication.Pause();
        var admitted = Enumerable.Range(0, 4).Select(_ => SendHeartbeat()).ToArray();
        await Eventually.TrueAsync(() => Server.Services.GetRequiredService<CallGate>().InFlightCount == 4);

        var status = await GetFailureStatusAsync(SendHeartbeat());

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        status.Detail.Should().StartWith("512 writes are in progress and this node completes 20 per second");
        Server.Services.GetRequiredService<LimitRefusalTracker>().Describe()
            .Should().ContainSingle().Which.Limit.Should().Be(Protocol.Admin.V1.NodeLimit.Overload);
        Replication.Resume();
        (await Task.WhenAll(admitted.Select(call => call.ResponseAsync))).Should().OnlyContain(answer => answer.Ok);

        AsyncUnaryCall<HeartbeatResponse> SendHeartbeat() => Client.HeartbeatAsync(new() { WorkerId = "1" });
    }

    [Theory]
    [InlineData("Heartbeat", 1, 511, false)]
    [InlineData("Heartbeat", 1, 512, true)]
    [InlineData("Heartbeat", 8, 63, false)]
    [InlineData("Heartbeat", 8, 64, true)]
    [InlineData("Heartbeat", 1_000, 0, false)]
    [InlineData("DeleteCollection", 1_000, 511, false)]
    [InlineData("CreateCollection", 1, 0, true)]
    [Trait("Category", "Long")]
    public void UnderOverload_TheLimitIsSharedByTheBusyConnections(
        string method, int connectionCount, int ownCalls, bool isRefused)
    {
        SimulateWriteOverload(connectionCount);
        var limiters = Server.Services.GetRequiredService<AdmissionLimiters>();

        var refusal = limiters.FindRule($"/{PlacementService.Descriptor.FullName}/{method}")!.Refuse(ownCalls);

        (refusal is not null).Should().Be(isRefused);
    }

    [Fact]
    public void Limiters_CoverEveryPlacementCallButNotAdminCalls()
    {
        var limiters = new AdmissionLimiters(Time);

        foreach (var method in PlacementService.Descriptor.Methods)
        {
            limiters.FindRule($"/vectron.placementdriver.v1.PlacementService/{method.Name}").Should().NotBeNull();
        }

        limiters.FindRule("/vectron.placementdriver.admin.v1.ClusterService/UpdateSettings").Should().BeNull();
    }

    private void SimulateWriteOverload(int connectionCount = 1_000)
    {
        var connections = Enumerable.Range(0, connectionCount).Select(_ => new CallCounter()).ToArray();
        var writeLimiter = Server.Services.GetRequiredService<AdmissionLimiters>().All.Single(limiter => limiter.CallKind == "writes");
        for (var i = 0; i < 2 * AdmissionLimiter.MinLimit; i++)
        {
            writeLimiter.Enter(connections[i % connectionCount]);
        }

        for (var tick = 0; tick < 12; tick++)
        {
            Time.Advance(TimeSpan.FromMilliseconds(50));
            writeLimiter.Exit(Time.GetTimestamp());
        }
    }
}
