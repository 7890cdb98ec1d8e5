using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page answers what <c>history</c> answers.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed partial class ActivityTests(Browser browser)
{
    [SkippableFact]
    public async Task AfterTwoFailuresAndALargeDrain_ThePageHasTheTenants_TheLength_AndAnEarlierDeletion()
    {
        Browser.SkipIfNotInstalled();
        var scenario = OutageScenario.Instance;
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(scenario.State.ClockUnixMs));
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 0, collectionCount: 0, time: time);
        var empty = fixture.Replication.Current;
        fixture.Replication.Restore(
            scenario.State with { AppliedIndex = empty.AppliedIndex, Identity = empty.Identity, Peers = empty.Peers });
        var (page, list) = (fixture.Page, fixture.Page.Locator(".entries"));
        await fixture.NavigateAsync("activity");
        await Assertions.Expect(list.Locator("li")).ToHaveCountAsync(500);

        await page.GetByRole(AriaRole.Button, new() { Name = "Older events" }).ClickAsync();
        await Assertions.Expect(list).ToContainTextAsync("collection 'gone' was deleted");

        await page.GetByLabel("Subject").SelectOptionAsync("outage");
        await Assertions.Expect(list).Not.ToContainTextAsync("deleted");
        foreach (var tenant in scenario.AffectedTenants)
        {
            await Assertions.Expect(list).ToContainTextAsync($"'{tenant}'");
        }

        await Assertions.Expect(list).Not.ToContainTextAsync(scenario.SparedTenant);
        await page.GetByLabel("Collection", new() { Exact = true }).FillAsync(scenario.SecondTenant);
        await Assertions.Expect(list).ToContainTextAsync(
            $"the outage of collection '{scenario.SecondTenant}' ended after {OutageScenario.SecondLength}");

        await fixture.NavigateAsync("activity?until=2026-03-01T12:01:00Z");
        await page.GetByLabel("Find").FillAsync("was DELETED");
        await Assertions.Expect(list.Locator("li")).ToHaveCountAsync(1);
        await Assertions.Expect(list.Locator("time")).ToContainTextAsync("UTC");
        await list.GetByRole(AriaRole.Link).ClickAsync();
        await Assertions.Expect(page.Locator(".drawer .deletion")).ToHaveTextAsync(DeletionRegex());
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [GeneratedRegex(@"^Deleted on 2026-03-0[12] \S+ UTC\S* by operator/tom\.$")]
    private static partial Regex DeletionRegex();
}
