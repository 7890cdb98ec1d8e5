using Microsoft.Playwright;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page flags workers that send heartbeats but do not serve their shards.</summary>
[Collection(Browser.Collection)]
public sealed class ImpairedWorkerTests(Browser browser)
{
    [SkippableFact]
    public async Task Worker_WithHungReplica_IsFlagged()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser);
        var shard = scene.Replication.Current.Workers[2].Shards.First();

        scene.Replication.Apply(new MarkHungReplicas([new HungReplicas(2, [shard])]));

        await ShouldBeFlaggedAsync(scene, "impaired", "is impaired: it sends heartbeats, but does not serve");
    }

    [SkippableFact]
    public async Task Worker_ReportingANewerState_IsFlagged()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser);

        await scene.Server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2", RunningShards = { 9_999 } });

        await ShouldBeFlaggedAsync(scene, "impaired", "so it gets empty lists");
    }

    /// <summary>Uses a search-only worker, because its assignment list contains every shard in the cluster.</summary>
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Worker_WithOversizedAssignmentList_IsFlagged()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser);
        var registered = await scene.Server.Placement.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            GrpcAddress = "search:9090",
            RaftAddress = "search:9191",
            Capabilities = { WorkerCapability.SearchOnly },
        });
        await scene.Server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = registered.WorkerId });
        scene.Replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 4096)]));
        for (var i = 1; i <= 4; i++)
        {
            await scene.Server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = $"large-{i}", Dimension = 4 });
        }

        await ShouldBeFlaggedAsync(scene, "search:9090", "is longer than the 4 MiB");
    }

    private static async Task ShouldBeFlaggedAsync(PageScene scene, string row, string problem)
    {
        await scene.GoAsync("workers");
        await Assertions.Expect(scene.Page.Locator(".row", new() { HasText = row })).ToHaveCountAsync(1);
        await scene.GoAsync("overview");
        await Assertions.Expect(scene.Page.GetByRole(AriaRole.List, new() { Name = "Problems" })).ToContainTextAsync(problem);
        scene.BrowserErrors.Should().BeEmpty();
    }
}
