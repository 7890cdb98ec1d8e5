using Microsoft.Playwright;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>A command in the driver's advice is shown as code, and can be copied.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class AdviceTests(Browser browser)
{
    private const string Command = "vectron-pd settings set trust_replicas=0";

    [SkippableFact]
    public async Task CopyButton_PutsOnlyTheCommandOnTheClipboard()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenWithAdviceAsync();
        var command = fixture.Page.Locator(".command", new() { HasText = Command });
        await Assertions.Expect(command.Locator("code")).ToHaveTextAsync(Command);
        await Assertions.Expect(fixture.Page.Locator(".problems")).Not.ToContainTextAsync($"'{Command}'");
        await Assertions.Expect(fixture.Page.Locator(".problems")).Not.ToContainTextAsync("'vectron-pd");
        await Assertions.Expect(fixture.Page.Locator(".command", new() { HasText = "COLLECTION" })).ToHaveCountAsync(1);

        await command.GetByRole(AriaRole.Button, new() { Name = $"Copy {Command}" }).ClickAsync();

        await fixture.NavigateAsync("workers");
        var field = fixture.Page.GetByRole(AriaRole.Searchbox);
        await field.PressAsync("ControlOrMeta+V");
        await Assertions.Expect(field).ToHaveValueAsync(Command);
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableFact]
    public async Task CopyButton_WhenTheBrowserRefuses_LeavesTheCommandSelected()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenWithAdviceAsync();
        await fixture.Page.EvaluateAsync("() => { document.execCommand = () => false; }");

        await fixture.Page.GetByRole(AriaRole.Button, new() { Name = $"Copy {Command}" }).ClickAsync();

        (await fixture.Page.EvaluateAsync<string>("getSelection().toString()")).Should().Be(Command);
    }

    [SkippableTheory]
    [InlineData(1UL, 2UL)]
    [InlineData(1UL, 4UL)]
    public async Task OneStepForSeveralWorkers_HasAButtonForItsCommand(ulong firstId, ulong secondId)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        fixture.SetWorkerHealth(firstId, isHealthy: false);
        fixture.SetWorkerHealth(secondId, isHealthy: false);

        await fixture.NavigateAsync("overview");

        var command = fixture.Page.Locator(".command", new() { HasText = "disk-lost ID" });
        await Assertions.Expect(command).ToBeVisibleAsync();
        await Assertions.Expect(fixture.Page.Locator(".problems")).Not.ToContainTextAsync("'vectron-pd");
    }

    private async Task<PageFixture> OpenWithAdviceAsync()
    {
        var fixture = await PageFixture.OpenAsync(browser);
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("trust_replicas", 1)]));
        await fixture.NavigateAsync("overview");
        return fixture;
    }
}
