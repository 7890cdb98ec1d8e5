using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// Checks every view with the accessibility checker axe, in light and dark mode, at desktop and phone sizes.
/// </summary>
[Collection(AccessibilityCollection.Name)]
public sealed class AccessibilityTests(StillScenes scenes) : IClassFixture<StillScenes>
{
    // Report full details only for violations. For a passing rule, axe then lists just one element.
    private static readonly AxeRunOptions OnlyViolations = new() { ResultTypes = [ResultType.Violations] };

    public static TheoryData<string> Views =>
        ["overview", "shards", "shards/5", "moves", "moves/5", "workers", "workers/2", "collections", "collections/collection-001", "nodes", "activity"];

    [SkippableTheory]
    [InlineData("overview")]
    [InlineData("shards/5")]
    public Task View_DesktopLightMode_HasNoViolation(string view) => CheckAccessibilityAsync(view, ColorScheme.Light, 1400);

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
        Browser.Require();
        var scene = await scenes.OfAsync(width, scheme: scheme);
        scene.SetHealthy(1, healthy: false);
        scene.SetHealthy(2, healthy: false);
        await scene.GoAsync(view);
        await Assertions.Expect(scene.Page.Locator(".health")).ToHaveAttributeAsync("data-state", "critical");
        if (view.Contains('/', StringComparison.Ordinal))
        {
            await Assertions.Expect(scene.Page.GetByRole(AriaRole.Dialog)).ToBeVisibleAsync();
        }

        var found = await scene.Page.RunAxe(OnlyViolations);

        found.Violations.Select(Describe).Should().BeEmpty();
        found.Passes.Should().NotBeEmpty();
    }
}
