using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page says when its node has stopped answering, and how old its data is.</summary>
[Collection(Browser.CollectionName)]
public sealed partial class ConnectionTests(Browser browser) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    // A window cannot get its real clock back.
    public Task DisposeAsync() => browser.CloseSharedPageAsync();

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task StatusLine_NodeSendsNoUpdates_ShowsConnectionLostOnlyAfterTheConnectionCloses()
    {
        Browser.SkipIfNotInstalled();

        // The node sends its first message, and then nothing until the fake clock advances.
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        var statusLine = fixture.Page.Locator(".live");
        await fixture.Page.Clock.SetFixedTimeAsync("2026-01-02T03:00:00Z");
        await fixture.NavigateAsync("nodes");

        await fixture.Page.Clock.SetFixedTimeAsync("2026-01-02T03:00:30Z");
        await Assertions.Expect(statusLine).ToContainTextAsync("no update from node 1 for 30 s: showing revision");

        time.Advance(TimeSpan.FromSeconds(1));
        await Assertions.Expect(statusLine).ToContainTextAsync("live from node 1");

        await fixture.Page.Clock.SetFixedTimeAsync("2026-01-02T03:01:00Z");
        await fixture.Server.StopAsync();
        await Assertions.Expect(statusLine).ToContainTextAsync("connection lost");
        await Assertions.Expect(statusLine).ToContainTextAsync("from 30 s ago");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Overview_NodeHangs_ShowsAnUnknownStateUntilItAnswersAgain()
    {
        Browser.SkipIfNotInstalled();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        var page = fixture.Page;
        await page.Clock.SetFixedTimeAsync("2026-01-02T03:00:00Z");
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(page.Locator(".node [data-role]")).ToHaveTextAsync("leader");

        await page.Clock.SetFixedTimeAsync("2026-01-02T03:00:30Z");

        await Assertions.Expect(page.Locator(".health")).ToHaveTextAsync("Unknown");
        await Assertions.Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("Node 1 does not answer");
        await Assertions.Expect(page.GetByRole(AriaRole.Alert)).Not.ToContainTextAsync("another node");
        await Assertions.Expect(page.Locator(".node [data-role]")).ToHaveTextAsync("unknown");
        await Assertions.Expect(page.Locator("main")).Not.ToContainTextAsync("No problems");
        await Assertions.Expect(page.Locator("section:has(.levels)")).ToHaveCSSAsync("filter", "grayscale(1)");

        time.Advance(TimeSpan.FromSeconds(1));
        await Assertions.Expect(page.Locator(".health")).ToContainTextAsync("Healthy");
        await Assertions.Expect(page.GetByRole(AriaRole.Alert)).ToHaveCountAsync(0);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task PanelOnAPhone_NodeDies_ShowsTheBannerAboveIt()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: 390, height: 400);
        await fixture.NavigateAsync("workers/1");
        var panel = fixture.Page.GetByRole(AriaRole.Dialog);
        await panel.Locator(".shards").ScrollIntoViewIfNeededAsync();

        await fixture.Server.StopAsync();

        await Assertions.Expect(panel.Locator(".outage")).ToContainTextAsync("the state of the cluster is unknown");
        await Assertions.Expect(panel.Locator(".outage")).ToBeInViewportAsync(new() { Ratio = 0.99f });
        await panel.GetByRole(AriaRole.Button, new() { Name = "Close" }).ClickAsync();
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("does not answer");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task HiddenTab_ReturnsAfterItsNodeDied_GivesTheAgeOfItsData()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var page = fixture.Page;
        await page.Clock.SetFixedTimeAsync("2026-01-02T03:00:00Z");
        await fixture.NavigateAsync("overview");
        await SetHiddenAsync(page, isHidden: true);
        await fixture.Server.StopAsync();
        await page.Clock.SetFixedTimeAsync("2026-01-02T03:20:00Z");

        await SetHiddenAsync(page, isHidden: false);

        await Assertions.Expect(page.Locator(".live")).ToContainTextAsync("connection lost");
        await Assertions.Expect(page.Locator(".live")).ToContainTextAsync("from 20 min ago");
        await Assertions.Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("is 20 min old");
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task Page_NodeHasNoMajority_ShowsItsDataInGreyWithItsAge(bool wasOpenBefore)
    {
        Browser.SkipIfNotInstalled();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        var page = fixture.Page;
        await page.Clock.SetFixedTimeAsync("2026-01-02T03:00:00Z");
        if (wasOpenBefore)
        {
            await fixture.NavigateAsync("overview");
        }

        var serving = fixture.Replication.Status;
        fixture.Replication.UpdateStatus(
            status => status with { Role = RaftRole.Candidate, LeaderNodeId = 0, WaitingFor = "no leader is known" });
        time.Advance(TimeSpan.FromSeconds(150));
        await page.GotoAsync(new Uri(fixture.Server.Http, "/ui/#/overview").ToString());

        await Assertions.Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("What you see here is 2 min old");
        await Assertions.Expect(page.Locator(".live")).ToContainTextAsync("from 2 min ago");
        await Assertions.Expect(page.Locator("section:has(.levels)")).ToHaveCSSAsync("filter", "grayscale(1)");
        await Assertions.Expect(page.Locator("main")).Not.ToContainTextAsync("No problems");

        fixture.Replication.UpdateStatus(_ => serving);
        time.Advance(TimeSpan.FromSeconds(5));
        await Assertions.Expect(page.Locator("section:has(.levels)")).ToHaveCSSAsync("filter", "none");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Banner_NodeHasNoMajority_SaysFirstOnEveryViewWhatClientsSuffer()
    {
        Browser.SkipIfNotInstalled();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        await fixture.NavigateAsync("overview");

        fixture.Replication.UpdateStatus(
            status => status with { Role = RaftRole.Candidate, LeaderNodeId = 0, WaitingFor = "no leader is known" });
        time.Advance(TimeSpan.FromSeconds(20));

        foreach (var view in (string[])["overview", "workers", "collections", "shards", "moves", "activity", "nodes"])
        {
            await fixture.Page.GotoAsync(new Uri(fixture.Server.Http, $"/ui/#/{view}").ToString());
            await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync(SufferingFirst());
        }
    }

    [GeneratedRegex(@"^\s*While the driver has no leader, changes are refused, and gateways stop .* about .*\d\d:\d\d")]
    private static partial Regex SufferingFirst();

    // A headless browser never hides a tab by itself.
    private static async Task SetHiddenAsync(IPage page, bool isHidden) => await page.EvaluateAsync(
        "value => { Object.defineProperty(document, 'hidden', { value, configurable: true });"
            + " document.dispatchEvent(new Event('visibilitychange')); }",
        isHidden);
}
