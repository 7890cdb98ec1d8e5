using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page's address holds searches and filters, and any address shows a view.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class AddressTests(Browser browser)
{
    [SkippableTheory]
    [InlineData("shards")]
    [InlineData("moves")]
    [InlineData("workers")]
    [InlineData("collections")]
    public async Task Search_SurvivesAReloadAndBack(string view)
    {
        const string Search = "a/b?c=d&e #100%";
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var page = fixture.Page;
        await fixture.NavigateAsync("nodes");
        await fixture.NavigateAsync(view);

        await page.GetByLabel("Find").PressSequentiallyAsync(Search);
        await page.ReloadAsync();
        await Assertions.Expect(page.GetByLabel("Find")).ToHaveValueAsync(Search);

        await fixture.NavigateAsync("activity");
        await page.GoBackAsync();
        await Assertions.Expect(page.GetByLabel("Find")).ToHaveValueAsync(Search);
        await page.GoBackAsync();
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Nodes");
    }

    [SkippableFact]
    public async Task Filters_OfTheMap_StayWhileAPanelOpensAndCloses()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var page = fixture.Page;
        await fixture.NavigateAsync("shards?find=collection-002");
        await page.GetByPlaceholder("id", new() { Exact = true }).FillAsync("3");
        await page.GetByRole(AriaRole.Combobox).SelectOptionAsync("full");

        await page.Locator("#shard-20").ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();

        await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
        (await page.EvaluateAsync<string>("location.hash"))
            .Should().Be("#/shards?find=collection-002&worker=3&health=full");
        await Assertions.Expect(page.Locator(".cell")).ToHaveCountAsync(16);
    }

    [SkippableFact]
    public async Task Link_WithASearchThatHidesAllMoves_StillCountsThem()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.StartDrainAsync(1);
        var moveCount = fixture.Replication.Current.Shards.Values.Count(shard => shard.Move is not null);

        await fixture.NavigateAsync("moves?find=nothing-matches");

        await Assertions.Expect(fixture.Page.Locator(".bar-top p"))
            .ToHaveTextAsync($"0 of {moveCount} moves in progress");
    }

    [SkippableFact]
    public async Task Link_WithASortOrder_SortsTheTable()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);

        await fixture.NavigateAsync("workers?sort=-vectors");

        await Assertions.Expect(fixture.Page.Locator(".row").First).ToContainTextAsync("worker-6:9090");
    }

    [SkippableTheory]
    [InlineData("collections/100%", ".drawer", "Not found")]
    [InlineData("shards/%E0%A4", ".drawer", "Not found")]
    [InlineData("constructor", "h1", "Overview")]
    [InlineData("shards?health=%&worker=x", ".bar-top p", "32 shards")]
    [InlineData("workers?sort=nothing", ".row:first-child", "worker-1:9090")]
    public async Task DamagedLink_ShowsAView(string address, string selector, string text)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);

        await fixture.NavigateAsync(address);

        await Assertions.Expect(fixture.Page.Locator(selector)).ToContainTextAsync(text);
        fixture.BrowserErrors.Should().BeEmpty();
    }
}
