using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The overview says how many shards each zone's loss would stop.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class ZoneLossTests(Browser browser)
{
    [SkippableFact]
    public async Task Overview_AfterAWorkerFailed_CountsTheShardsThatNeedEachOtherZone()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 3, collectionCount: 1);
        await fixture.ReportShardLeadersAsync(byAllMembers: true);
        var shardCount = fixture.Replication.Current.Shards.Count;
        var losses = Assertions.Expect(fixture.Page.Locator("#zone-losses"));
        await fixture.NavigateAsync("overview");
        await losses.ToContainTextAsync("eu-1a: 0, eu-1b: 0, eu-1c: 0");

        fixture.SetWorkerHealth(workerId: 3, isHealthy: false);

        await losses.ToContainTextAsync($"eu-1a: 0, eu-1b: {shardCount}, eu-1c: {shardCount}");
        fixture.BrowserErrors.Should().BeEmpty();
    }
}
