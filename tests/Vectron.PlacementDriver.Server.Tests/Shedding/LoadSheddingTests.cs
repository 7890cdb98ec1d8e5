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
        Overload();

        var refused = await FailureOf(Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }));

        refused.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        refused.Detail.Should().StartWith("512 writes are in progress and this node completes 20 per second");
        (await FailureOf(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 })))
            .StatusCode.Should().Be(StatusCode.ResourceExhausted);
        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().ContainSingle();
    }

    [Fact]
    public void EveryPlacementCall_HasALimiter()
    {
        var limiters = new AdmissionLimiters(Time);

        foreach (var method in PlacementService.Descriptor.Methods)
        {
            limiters.Find($"/vectron.placementdriver.v1.PlacementService/{method.Name}").Should().NotBeNull();
        }

        limiters.Find("/vectron.placementdriver.admin.v1.ClusterService/UpdateSettings").Should().BeNull();
    }

    private void Overload()
    {
        var writes = Server.Services.GetRequiredService<AdmissionLimiters>().All.Single(limiter => limiter.What == "writes");
        for (var i = 0; i < 2 * AdmissionLimiter.MinLimit; i++)
        {
            writes.Enter();
        }

        for (var tick = 0; tick < 12; tick++)
        {
            Time.Advance(TimeSpan.FromMilliseconds(50));
            writes.Leave(Time.GetTimestamp());
        }
    }
}
