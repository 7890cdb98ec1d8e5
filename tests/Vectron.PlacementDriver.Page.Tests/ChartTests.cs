using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Tests the charts on the overview.</summary>
[Collection(Browser.Collection)]
public sealed class ChartTests(Browser browser)
{
    private readonly FakeTimeProvider time = new(DateTimeOffset.UtcNow);

    [SkippableFact]
    public async Task Charts_OnOpening_ShowTheLastThreeMinutes()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser, time: time);
        for (var second = 0; second < 200; second++)
        {
            AdvanceRevision(scene, changes: 5, seconds: 1);
        }

        await scene.GoAsync("overview");

        await Assertions.Expect(scene.Page.GetByRole(AriaRole.Img, new() { Name = "Queries on all workers: now 72 per second" })).ToBeVisibleAsync();
        (await RatesAsync(scene)).Should().HaveCount(180).And.OnlyContain(rate => rate >= 5);

        // Both charts fill the area under their line. Check the pixels at a quarter of the width, about two minutes
        // ago.
        await scene.Page.WaitForFunctionAsync(
            "() => [...document.querySelectorAll('.chart canvas')].filter(canvas => { const { width, height } = canvas;" +
            " const { data } = canvas.getContext('2d').getImageData(width / 4, height / 3, 20, 20);" +
            " return data.every((value, i) => i % 4 !== 3 || value > 0); }).length === 2");
    }

    [SkippableFact]
    public async Task Chart_TicksArriveTogether_ShowsNoSpike()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser, time: time);
        AdvanceRevision(scene, changes: 1_000_000, seconds: 1);
        AdvanceRevision(scene, changes: 300, seconds: 3);

        await scene.GoAsync("overview");

        var rates = await RatesAsync(scene);
        rates.Should().HaveCount(2);
        rates[0].Should().Be(0, "the first sample has no earlier sample to compare with");
        rates[1].Should().BeApproximately(100, 5);
    }

    [SkippableFact]
    public async Task Overview_NavigatingAway_CausesNoScriptError()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser);
        await scene.GoAsync("overview");
        var charts = scene.Page.Locator(".chart canvas");
        await Assertions.Expect(charts).ToHaveCountAsync(2);

        await scene.Page.Locator(".tabs a", new() { HasText = "Workers" }).ClickAsync();
        await Assertions.Expect(charts).ToHaveCountAsync(0);

        // Wait two frames, because resize observers run at the end of a frame.
        await scene.Page.EvaluateAsync("() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
        await scene.Page.GoBackAsync();
        await Assertions.Expect(charts).ToHaveCountAsync(2);
        scene.BrowserErrors.Should().BeEmpty();
    }

    private static Task<double[]> RatesAsync(PageScene scene) =>
        scene.Page.EvaluateAsync<double[]>("async () => (await import('./store.js')).store.samples.map(sample => sample.rate)");

    private void AdvanceRevision(PageScene scene, int changes, int seconds)
    {
        var now = scene.Replication.Current;
        scene.Replication.Restore(now with { Revision = now.Revision + changes });
        time.Advance(TimeSpan.FromSeconds(seconds));
    }
}
