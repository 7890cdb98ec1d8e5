using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Shedding;
using Vectron.PlacementDriver.Server.Tests.Rpc;

namespace Vectron.PlacementDriver.Server.Tests.Shedding;

public sealed class LoadSheddingTests : ServiceFixture
{
    [Fact]
    public async Task Writes_UnderOverload_AreRefusedWithAReasonWhileReadsAreServed()
    {
        await AddWorkersAsync(1);
        SimulateWriteOverload();

        var status = await GetFailureStatusAsync(Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }));

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        status.Detail.Should().StartWith("512 writes are in progress and this node completes 20 per second");
        (await GetFailureStatusAsync(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 })))
            .StatusCode.Should().Be(StatusCode.ResourceExhausted);
        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().ContainSingle();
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

    private void SimulateWriteOverload()
    {
        var writeLimiter = Server.Services.GetRequiredService<AdmissionLimiters>().All.Single(limiter => limiter.CallKind == "writes");
        for (var i = 0; i < 2 * AdmissionLimiter.MinLimit; i++)
        {
            writeLimiter.Enter();
        }

        for (var tick = 0; tick < 12; tick++)
        {
            Time.Advance(TimeSpan.FromMilliseconds(50));
            writeLimiter.Exit(Time.GetTimestamp());
        }
    }
}
