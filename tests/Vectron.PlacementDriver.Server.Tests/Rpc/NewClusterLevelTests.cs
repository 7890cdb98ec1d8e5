using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>An operator's call reaches a cluster whose leader has not raised the first feature level yet.</summary>
#pragma warning disable CA1001 // xunit disposes the fields through IAsyncLifetime.
public sealed class NewClusterLevelTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private InMemoryReplicationHost cluster = null!;
    private RunningServer server = null!;

    private ClusterService.ClusterServiceClient Client => new(server.Channel);

    public async Task InitializeAsync()
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));
        cluster = new(time, featureLevel: FeatureLevels.First);
        server = await RunningServer.StartAsync(
            cluster, time, mapPeerEndpoints: null, options => options, RemoveLeadersTask);
        await Eventually.TrueAsync(() => cluster.Current.Identity is not null);
    }

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Fact]
    public async Task Command_RaisesTheLevelAndIsAccepted()
    {
        await SetAsync();

        cluster.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        cluster.Current.Settings.RouteGraceMs.Should().Be(3_000);
    }

    [Fact]
    public async Task DryRunAndList_KnowTheNewSettingsAndChangeNothing()
    {
        (await SetAsync(isDryRun: true)).Changes.Should().ContainSingle();
        (await Client.GetSettingsAsync(new())).Settings.Should().Contain(setting => setting.Name == "route_grace_ms");

        cluster.Current.FeatureLevel.Should().Be(FeatureLevels.First);
    }

    [Fact]
    public async Task ScheduleOfScrubs_IsAnswered()
    {
        await new WorkerService.WorkerServiceClient(server.Channel).DescribeCopiesAsync(new() { Due = 1 });

        cluster.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
    }

    [Fact]
    public async Task Command_OnANodeThatLagsBehindTheRaise_WaitsForTheRead()
    {
        cluster.MaxFeatureLevel = FeatureLevels.First;
        cluster.Pause();
        var readsBefore = cluster.PendingReadCount;
        var call = new CollectionService.CollectionServiceClient(server.Channel)
            .SetDeleteProtectionAsync(new() { Collection = "docs" }).ResponseAsync;
        await Eventually.TrueAsync(() => cluster.PendingReadCount > readsBefore);

        cluster.Apply(new RaiseFeatureLevel(FeatureLevels.Newest));
        cluster.Resume();

        (await FluentActions.Awaiting(() => call).Should().ThrowAsync<RpcException>())
            .Which.StatusCode.Should().Be(StatusCode.NotFound, "the state machine has judged the command");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Command_OnARealNodeThatIsHeldBack_IsRefused()
    {
        await using var held = await ProcessCluster.StartLightweightAsync(1, "-max-feature-level", "1");

        var call = () => held.Nodes[0].ClusterClient
            .UpdateSettingsAsync(new() { Values = { ["route_grace_ms"] = 3_000 } }).ResponseAsync;

        await call.Should().ThrowAsync<RpcException>().WithMessage("*FailedPrecondition*finish the upgrade*");
    }

    // The clock stands still, so a wait would never end.
    [Theory]
    [InlineData(FeatureLevels.First)]
    [InlineData(FeatureLevels.Participation - 1)]
    public async Task DryRun_InAClusterThatIsHeldBack_IsRefusedAtOnce(int maxLevel)
    {
        cluster.MaxFeatureLevel = maxLevel;

        await FluentActions.Awaiting(() => SetAsync(isDryRun: true)).Should().ThrowAsync<RpcException>()
            .WithMessage("*FailedPrecondition*finish the upgrade*");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RiskySetting_IsAnsweredWithAWarning(bool isDryRun)
    {
        var response = await Client.UpdateSettingsAsync(
            new() { Values = { ["replication_factor"] = 1 }, DryRun = isDryRun });

        response.RisksChecked.Should().BeTrue();
        response.Warnings.Should().ContainSingle().Which.Should().Match("replication_factor: *only one copy*");
    }

    private static void RemoveLeadersTask(IServiceCollection services) => services.AddHostedService(provider =>
        ActivatorUtilities.CreateInstance<SchedulerLoop>(
            provider, provider.GetServices<IScheduledTask>().Where(task => task is not FeatureLevelTask)));

    private Task<UpdateSettingsResponse> SetAsync(bool isDryRun = false) =>
        Client.UpdateSettingsAsync(new() { Values = { ["route_grace_ms"] = 3_000 }, DryRun = isDryRun }).ResponseAsync;
}
