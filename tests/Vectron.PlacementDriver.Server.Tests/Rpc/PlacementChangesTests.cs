using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests requests that change some of a collection's rules.</summary>
public sealed class PlacementChangesTests : ServiceFixture
{
    private CollectionService.CollectionServiceClient Collections => new(Server.Channel);

    [Fact]
    public async Task SimultaneousChanges_WithOutdatedRules_AreBothKept()
    {
        await CreateAsync("cosine");
        var factor = Change(new() { ReplicationFactor = 5 });
        factor.Rules = new PlacementRules { ReplicationFactor = 5 };
        var zone = Change(new() { AvoidZones = new() { Values = { "f" } } });
        zone.Rules = new PlacementRules { ReplicationFactor = 3, AvoidZones = { "f" } };

        var responses = await Task.WhenAll(
            Collections.SetPlacementAsync(factor).ResponseAsync, Collections.SetPlacementAsync(zone).ResponseAsync);

        responses.MaxBy(response => response.Revision)!.Rules
            .Should().Be(new PlacementRules { ReplicationFactor = 5, AvoidZones = { "f" } });
    }

    [Fact]
    public async Task EvenFactor_NeedsForceOnlyWhenItIsNamed()
    {
        await CreateAsync("cosine");
        var even = Change(new() { ReplicationFactor = 2 });
        (await GetFailureStatusAsync(Collections.SetPlacementAsync(even))).Detail.Should().Contain("must be odd");
        even.Force = true;
        await Collections.SetPlacementAsync(even);

        var response = await Collections.SetPlacementAsync(Change(new() { AvoidZones = new() { Values = { "f" } } }));

        response.Rules.Should().Be(new PlacementRules { ReplicationFactor = 2, AvoidZones = { "f" } });
    }

    [Fact]
    public async Task Changes_OfAnUnknownCollection_FailWithNotFound() =>
        (await GetFailureStatusAsync(Collections.SetPlacementAsync(Change(new()))))
            .StatusCode.Should().Be(StatusCode.NotFound);

    [Fact]
    public async Task DotCollection_LosesItsRequirementOnlyByForce()
    {
        await CreateAsync("Dot");
        var request = Change(new() { RequiredCapabilities = new() });

        var refusal = await GetFailureStatusAsync(Collections.SetPlacementAsync(request));
        request.Force = true;
        var response = await Collections.SetPlacementAsync(request);

        refusal.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        refusal.Detail.Should().Contain("name dot among the required capabilities");
        response.Rules.RequiredCapabilities.Should().BeEmpty();
    }

    private static SetPlacementRequest Change(PlacementChanges changes) =>
        new() { Collection = "docs", Changes = changes };

    private async Task CreateAsync(string distance)
    {
        var worker = await Client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "w:9090", RaftAddress = "w:9191", Capabilities = { "dot" } });
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId });
        await Client.CreateCollectionAsync(
            new CreateCollectionRequest { Name = "docs", Dimension = 4, Distance = distance });
    }
}
