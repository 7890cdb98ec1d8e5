using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Tests the connection status in the page's header.</summary>
[Collection(Browser.Collection)]
public sealed class ConnectionTests(Browser browser)
{
    [SkippableFact]
    public async Task Node_Silent_IsReportedAsLostOnlyAfterTheConnectionCloses()
    {
        Browser.Require();

        // The node sends its first message, and then nothing until the fake clock advances.
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var scene = await PageScene.OpenAsync(browser, time: time);
        var statusLine = scene.Page.Locator(".live");
        await scene.Page.Clock.SetFixedTimeAsync("2026-01-02T03:00:00Z");
        await scene.GoAsync("nodes");

        await scene.Page.Clock.SetFixedTimeAsync("2026-01-02T03:00:30Z");
        await Assertions.Expect(statusLine).ToContainTextAsync("no update from node 1 for 30 s: showing revision");

        time.Advance(TimeSpan.FromSeconds(1));
        await Assertions.Expect(statusLine).ToContainTextAsync("live from node 1");

        await scene.Page.Clock.SetFixedTimeAsync("2026-01-02T03:01:00Z");
        await scene.Server.StopAsync();
        await Assertions.Expect(statusLine).ToContainTextAsync("connection lost 0 s ago");
    }
}
