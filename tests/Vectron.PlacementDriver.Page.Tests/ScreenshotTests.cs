using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// Takes the manual's screenshots from a running cluster. Set <c>VECTRON_SCREENSHOTS</c> to the output folder; without
/// it the test is skipped. <c>VECTRON_PAGE</c> sets the address of a node's page.
/// </summary>
[Collection(Browser.Collection)]
public sealed class ScreenshotTests(Browser browser)
{
    private static readonly string? Folder = Environment.GetEnvironmentVariable("VECTRON_SCREENSHOTS");
    private static readonly string Address = Environment.GetEnvironmentVariable("VECTRON_PAGE") ?? "http://localhost:8001";

    [SkippableTheory]
    [InlineData("overview", "overview")]
    [InlineData("shards/21", "shards")]
    [InlineData("moves", "moves")]
    public async Task View_OfARunningCluster_IsCapturedInLightAndDarkMode(string view, string name)
    {
        Browser.Require();
        Skip.If(Folder is null, "VECTRON_SCREENSHOTS is not set");
        foreach (var scheme in (ColorScheme[])[ColorScheme.Light, ColorScheme.Dark])
        {
            await using var context = await browser.OpenAsync(1200, 860, scheme);
            var page = await context.NewPageAsync();
            await page.GotoAsync($"{Address}/ui/#/{view}");
            await Assertions.Expect(page.Locator(".live")).ToContainTextAsync("live from node");
            if (view.Contains('/', StringComparison.Ordinal))
            {
                await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("As of revision");
            }

            // Wait for charts and animations to finish.
            await page.WaitForTimeoutAsync(3000);
            var suffix = scheme == ColorScheme.Dark ? "-dark" : "";
            var picture = await page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(Folder!, $"{name}{suffix}.png") });

            picture.Should().NotBeEmpty();
        }
    }
}
