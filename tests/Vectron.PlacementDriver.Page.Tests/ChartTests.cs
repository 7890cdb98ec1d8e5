using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Tests the charts on the overview page.</summary>
[Collection(Browser.CollectionName)]
public sealed class ChartTests(Browser browser)
{
    private readonly FakeTimeProvider time = new(DateTimeOffset.UtcNow);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Charts_OnOpening_ShowTheLastThreeMinutes()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        for (var second = 0; second < 200; second++)
        {
            AdvanceRevision(fixture, changeCount: 5, seconds: 1);
        }

        await fixture.NavigateAsync("overview");

        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Img, new() { Name = "Queries on all workers: now 72 per second" })).ToBeVisibleAsync();
        await Assertions.Expect(fixture.Page.Locator(".chart").First).ToContainTextAsync("Times in UTC");
        (await GetChartRatesAsync(fixture)).Should().HaveCount(180).And.OnlyContain(rate => rate >= 5);

        // Both charts fill the area under their line. Check that the pixels a quarter of the way from the left edge are
        // painted. That position shows the data from about two minutes ago.
        await fixture.Page.WaitForFunctionAsync(
            "() => [...document.querySelectorAll('.chart canvas')].filter(canvas => { const { width, height } = canvas;" +
            " const { data } = canvas.getContext('2d').getImageData(width / 4, height / 3, 20, 20);" +
            " return data.every((value, i) => i % 4 !== 3 || value > 0); }).length === 2");
    }

    [SkippableFact]
    public async Task Chart_SeveralTimerTicksAtOnce_ShowsNoSpike()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        AdvanceRevision(fixture, changeCount: 1_000_000, seconds: 1);
        AdvanceRevision(fixture, changeCount: 300, seconds: 3);

        await fixture.NavigateAsync("overview");

        var rates = await GetChartRatesAsync(fixture);
        rates.Should().HaveCount(2);
        rates[0].Should().Be(0, "the first sample has no earlier sample to compare with");
        rates[1].Should().BeApproximately(100, 5);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Chart_AfterARestore_ShowsNoSpike()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        AdvanceRevision(fixture, changeCount: 1, seconds: 1);
        AdvanceRevision(fixture, changeCount: 1 << 20, seconds: 1);
        AdvanceRevision(fixture, changeCount: 100, seconds: 1);

        await fixture.NavigateAsync("overview");

        var rates = await GetChartRatesAsync(fixture);
        rates[1].Should().Be(0, "a restore raises the revision by that much");
        rates[2].Should().BeApproximately(100, 5);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Overview_NavigatingAway_CausesNoScriptError()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("overview");
        var charts = fixture.Page.Locator(".chart canvas");
        await Assertions.Expect(charts).ToHaveCountAsync(2);

        await fixture.Page.Locator(".tabs a", new() { HasText = "Workers" }).ClickAsync();
        await Assertions.Expect(charts).ToHaveCountAsync(0);

        // Wait two frames, because resize observers run at the end of a frame.
        await fixture.Page.EvaluateAsync("() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
        await fixture.Page.GoBackAsync();
        await Assertions.Expect(charts).ToHaveCountAsync(2);
        fixture.BrowserErrors.Should().BeEmpty();
    }

    private static Task<double[]> GetChartRatesAsync(PageFixture fixture) =>
        fixture.Page.EvaluateAsync<double[]>("async () => (await import('./store.js')).store.samples.map(sample => sample.rate)");

    private void AdvanceRevision(PageFixture fixture, int changeCount, int seconds)
    {
        var state = fixture.Replication.Current;
        fixture.Replication.Restore(state with { Revision = state.Revision + changeCount });
        time.Advance(TimeSpan.FromSeconds(seconds));

        // If one of the server's threads is setting a timer, the fake clock leaves all due timers to that thread. They
        // fire in order, so the sample has been taken once this one has fired.
        var fired = new TaskCompletionSource();
        using var timer = time.CreateTimer(_ => fired.SetResult(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        fired.Task.Wait(Eventually.Limit).Should().BeTrue();
    }
}
