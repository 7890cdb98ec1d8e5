using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// Takes the manual's screenshots from a running cluster. It is a tool, so only a filter that names it runs it. Set
/// <c>VECTRON_SCREENSHOTS</c> to the output folder, and <c>VECTRON_PAGE</c> to the address of a node's page.
/// </summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Tool")]
public sealed class ScreenshotTests(Browser browser)
{
    private static readonly string? OutputFolder = Environment.GetEnvironmentVariable("VECTRON_SCREENSHOTS");
    private static readonly string PageAddress = Environment.GetEnvironmentVariable("VECTRON_PAGE") ?? "http://localhost:8001";

    [SkippableTheory]
    [InlineData("overview")]
    [InlineData("shards")]
    [InlineData("moves")]
    public async Task View_OfARunningCluster_IsCapturedInLightAndDarkMode(string view)
    {
        Browser.SkipIfNotInstalled();
        Skip.If(OutputFolder is null, "VECTRON_SCREENSHOTS is not set");
        foreach (var scheme in (ColorScheme[])[ColorScheme.Light, ColorScheme.Dark])
        {
            await browser.CloseSharedPageAsync();
            var page = await browser.GetSharedPageAsync(1200, 860, scheme);
            await page.GotoAsync($"{PageAddress}/ui/#/{view}");
            await Assertions.Expect(page.Locator(".live")).ToContainTextAsync("live from node");
            if (view == "shards")
            {
                await page.Locator(".cell").Nth(4).ClickAsync();
                await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("As of revision");
            }

            // Wait for charts and animations to finish.
            await page.WaitForTimeoutAsync(3000);
            var suffix = scheme == ColorScheme.Dark ? "-dark" : "";
            var path = Path.Combine(OutputFolder!, $"{view}{suffix}.png");
            var screenshot = await page.ScreenshotAsync(new PageScreenshotOptions { Path = path });

            screenshot.Should().NotBeEmpty();
        }
    }
}
