using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// Checks every view with the axe accessibility checker, in light and dark mode, at desktop and phone sizes.
/// </summary>
[Collection(Browser.CollectionName)]
public sealed class AccessibilityTests(Browser browser)
{
    // With these options, axe gives full details only for violations. It lists just one element per rule that passes.
    private static readonly AxeRunOptions ViolationsOnlyOptions = new() { ResultTypes = [ResultType.Violations] };

    public static TheoryData<string> Views =>
        ["overview", "shards", "shards/5", "moves", "moves/5", "workers", "workers/2", "collections", "collections/collection-001", "nodes", "activity"];

    [SkippableFact]
    [Trait("Category", "Long")]
    public Task ShardDetails_DesktopLightMode_HaveNoViolation() => CheckAccessibilityAsync("shards/5", ColorScheme.Light, 1400);

    [SkippableTheory]
    [MemberData(nameof(Views))]
    [Trait("Category", "Long")]
    public Task EveryView_DesktopLightMode_HasNoViolation(string view) => CheckAccessibilityAsync(view, ColorScheme.Light, 1400);

    [SkippableTheory]
    [MemberData(nameof(Views))]
    [Trait("Category", "Long")]
    public Task EveryView_PhoneDarkMode_HasNoViolation(string view) => CheckAccessibilityAsync(view, ColorScheme.Dark, 390);

    private static string Describe(AxeResultItem violation) =>
        $"{violation.Id}: {violation.Help}: {string.Join(" | ", violation.Nodes.Take(3).Select(node => $"{node.Html} ({string.Join(", ", node.Any.Concat(node.All).Select(check => check.Message))})"))}";

    private async Task CheckAccessibilityAsync(string view, ColorScheme scheme, int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width, scheme: scheme);
        fixture.SetWorkerHealth(1, isHealthy: false);
        fixture.SetWorkerHealth(2, isHealthy: false);
        await fixture.NavigateAsync(view);
        await Assertions.Expect(fixture.Page.Locator(".health")).ToHaveAttributeAsync("data-state", "critical");
        if (view.Contains('/', StringComparison.Ordinal))
        {
            await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToBeVisibleAsync();
        }

        var result = await fixture.Page.RunAxe(ViolationsOnlyOptions);

        result.Violations.Select(Describe).Should().BeEmpty();
        result.Passes.Should().NotBeEmpty();
    }
}
