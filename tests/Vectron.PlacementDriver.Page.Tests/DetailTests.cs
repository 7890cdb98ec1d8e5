using Microsoft.Playwright;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page shows what an operator needs to judge a shard, a collection and an outage.</summary>
[Collection(Browser.CollectionName)]
public sealed class DetailTests(Browser browser)
{
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardCell_WithASilentReplica_ShowsTheIdAndMarksLeaderAndReplica()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var shard = fixture.Replication.Current.Shards[12];
        await fixture.NavigateAsync("shards");
        var cell = fixture.Page.Locator("#shard-12");
        await Assertions.Expect(cell.Locator("b")).ToHaveTextAsync("12");
        await Assertions.Expect(cell.Locator("[data-leads=true]")).ToHaveTextAsync($"{shard.LeaderId}");

        // The shard stays reduced, so only the replica's mark changes the second time.
        foreach (var workerId in shard.Replicas.Skip(1))
        {
            fixture.SetWorkerHealth(workerId, isHealthy: false);
            await Assertions.Expect(cell.Locator("[data-live=false]")).ToHaveTextAsync([$"{workerId}"]);
            fixture.SetWorkerHealth(workerId, isHealthy: true);
        }
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Load_ThatIsOnlyAPlaceholder_IsShownAsNotReported()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 1, collectionCount: 0);
        await fixture.NavigateAsync("workers");
        await Assertions.Expect(fixture.Page.Locator(".meter")).ToHaveCountAsync(3);

        await fixture.Server.Placement.HeartbeatAsync(
            new() { WorkerId = "1", CpuUsagePercent = 50, MemoryUsagePercent = 2, DiskUsagePercent = 50 });

        await Assertions.Expect(fixture.Page.Locator(".meter")).ToHaveCountAsync(0);
        await Assertions.Expect(fixture.Page.Locator("main")).ToContainTextAsync("watch those disks yourself");
        await fixture.NavigateAsync("workers/1");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog))
            .ToContainTextAsync("CPUnot reportedMemorynot reportedDisknot reportedVectorsnot reported");
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator(".tiles")).ToContainTextAsync("Vectorsnot reported");
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task CollectionDetails_ShowRulesAndProtection()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var state = fixture.Replication.Current;
        var collection = state.Collections["collection-001"] with { IsDeleteProtected = true, Placement = new CollectionPlacement(["gpu"], [], ["eu-1x"]) };
        fixture.Replication.Restore(state with { Revision = state.Revision + 1, Collections = state.Collections.SetItem(collection.Name, collection) });

        await fixture.NavigateAsync("collections/collection-001");

        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Zones to useanyZones to avoideu-1xRequired capabilitiesgpuDeletionprotected");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Page_WithoutALeader_SaysUnavailableAndOffersNoRepair()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        fixture.SetWorkerHealth(1, isHealthy: false);
        await fixture.NavigateAsync("overview");

        fixture.Replication.UpdateStatus(status => status with { Role = RaftRole.Candidate, LeaderNodeId = 0, WaitingFor = "no leader is known" });

        await Assertions.Expect(fixture.Page.Locator(".health")).ToHaveTextAsync("Unavailable");
        await Assertions.Expect(fixture.Page.Locator(".live")).ToContainTextAsync("node 1 does not serve");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("no leader is known. This page may be outdated");
        await Assertions.Expect(fixture.Page.Locator(".problems li", new() { HasText = "too few replicas" })).ToContainTextAsync("Nothing is repaired or moved");
        fixture.BrowserErrors.Should().BeEmpty();
    }
}
