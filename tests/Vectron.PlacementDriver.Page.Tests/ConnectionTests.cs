using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Tests the connection status in the page's header.</summary>
[Collection(Browser.CollectionName)]
public sealed class ConnectionTests(Browser browser) : IAsyncLifetime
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
        await Assertions.Expect(statusLine).ToContainTextAsync("connection lost 0 s ago");
    }
}
