using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page shows the sizes of collections and shards, and sorts by them.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class SizeTests(Browser browser)
{
    [SkippableFact]
    public async Task Sizes_AppearOnceReported_AndSortBothViews()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 3, collectionCount: 3);
        var page = fixture.Page;
        await fixture.NavigateAsync("collections?sort=-vectors");
        await Assertions.Expect(page.Locator(".row")).ToHaveCountAsync(3);
        await Assertions.Expect(page.Locator(".head")).Not.ToContainTextAsync("Vectors");

        // The first collection stays unreported, and the second is empty.
        var shards = fixture.Replication.Current.Shards.Values.Where(shard => shard.Collection != "collection-001");
        var metrics = shards.Select(shard => new ShardMetrics
        {
            ShardId = shard.Id,
            VectorCount = shard.Collection == "collection-003" ? 10 : 0,
        });
        await fixture.Server.Placement.HeartbeatAsync(new() { WorkerId = "1", ShardMetrics = { metrics } });

        await Assertions.Expect(page.Locator(".row")).ToContainTextAsync(["16080 KiB", "00 B", "not reported"]);
        await fixture.NavigateAsync($"shards/{shards.Last().Id}");
        await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Size10 vectors, 5 KiB");
        await fixture.NavigateAsync("shards");
        await page.GetByLabel("Order").SelectOptionAsync("bytes");
        await Assertions.Expect(page.GetByRole(AriaRole.Rowheader)).ToContainTextAsync(["003", "002", "001"]);
        fixture.BrowserErrors.Should().BeEmpty();
    }
}
