using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page describes dead and drained workers as they are now.</summary>
[Collection(Browser.CollectionName)]
public sealed class DamagedClusterTests(Browser browser)
{
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Badge_WithProblemsAndRisks_CountsWhatTheListShows()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await new OperationsService.OperationsServiceClient(fixture.Server.Channel).PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "rebalance" });
        fixture.SetWorkerHealth(1, isHealthy: false);

        await fixture.NavigateAsync("overview");

        await Assertions.Expect(fixture.Page.Locator(".health")).ToContainTextAsync("Degraded");
        var (all, risks) = (await fixture.Page.Locator(".problems li").CountAsync(), await fixture.Page.Locator(".problems li .badge").CountAsync());
        (all - risks).Should().Be(1, "the silent worker explains the findings about shards");
        await Assertions.Expect(fixture.Page.Locator(".health"))
            .ToContainTextAsync($"Degraded: 1 problem, {risks} risk");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task SilentWorker_ShowsTheTimeUntilItCountsAsDown_InTheOverviewAndInItsPanel()
    {
        const string Countdown = "It counts as down in";
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        fixture.SetWorkerHealth(1, isHealthy: false);

        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator(".problems li").First).ToContainTextAsync(Countdown);
        await fixture.NavigateAsync("workers/1");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync(Countdown);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Overview_ShardsWithoutAMajority_SaysFirstThatWritesFail()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 3);
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator("main")).Not.ToContainTextAsync("Writes fail");

        fixture.SetWorkerHealth(1, isHealthy: false);
        fixture.SetWorkerHealth(2, isHealthy: false);

        await Assertions.Expect(fixture.Page.Locator("main > h1 + *"))
            .ToHaveTextAsync("Writes fail on 32 of 32 shards.");
    }

    [SkippableFact]
    public async Task Page_WithEveryWorkerDead_ShowsAnOutageAndNoLoad()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 3);
        for (ulong id = 1; id <= 3; id++)
        {
            fixture.SetWorkerHealth(id, isHealthy: false);
        }

        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator(".health")).ToHaveTextAsync("Outage: no shard is served");
        var problems = fixture.Page.Locator(".problems li");
        await Assertions.Expect(problems.First).ToContainTextAsync("All 3 workers have stopped sending heartbeats");
        await Assertions.Expect(problems.First).ToContainTextAsync("reads and writes fail");
        await Assertions.Expect(fixture.Page.Locator(".problems")).Not.ToContainTextAsync("disk-lost");
        await fixture.NavigateAsync("workers");
        await Assertions.Expect(fixture.Page.Locator(".row")).ToHaveCountAsync(3);
        await Assertions.Expect(fixture.Page.Locator(".meter[title^=CPU], .meter[title^=Memory]")).ToHaveCountAsync(0);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Workers_AfterAFinishedDrain_ShowsDrained()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, collectionCount: 0);
        await fixture.Server.Placement.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });

        await fixture.NavigateAsync("workers");

        await Assertions.Expect(fixture.Page.Locator(".row .badge").First).ToContainTextAsync("up, drained");
    }
}
