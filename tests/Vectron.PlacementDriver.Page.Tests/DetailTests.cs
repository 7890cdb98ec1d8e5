using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page shows what an operator needs to judge a shard, a collection and an outage.</summary>
[Collection(Browser.CollectionName)]
public sealed class DetailTests(Browser browser)
{
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardCell_WithASilentReplica_ShowsTheIdAndMarksLeaderAndReplica()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var shard = fixture.Replication.Current.Shards[12];
        await fixture.NavigateAsync("shards");
        var cell = fixture.Page.Locator("#shard-12");
        await Assertions.Expect(cell.Locator("b")).ToHaveTextAsync("12");
        await Assertions.Expect(cell.Locator("[data-leads=true]")).ToHaveTextAsync($"{shard.LeaderId}");

        // The shard stays reduced, so only the replica's mark changes the second time.
        foreach (var workerId in shard.Replicas.Skip(1))
        {
            fixture.SetWorkerHealth(workerId, isHealthy: false);
            await Assertions.Expect(cell.Locator("[data-live=false]")).ToHaveTextAsync([$"{workerId}"]);
            fixture.SetWorkerHealth(workerId, isHealthy: true);
        }
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardDetails_WithASilentLeader_NameNoLeaderAndKeepCounting()
    {
        Browser.SkipIfNotInstalled();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        var leaderId = fixture.Replication.Current.Shards[5].LeaderId;
        fixture.SetWorkerHealth(leaderId, isHealthy: false);

        await fixture.NavigateAsync("shards/5");

        var panel = fixture.Page.GetByRole(AriaRole.Dialog);
        await Assertions.Expect(panel).ToContainTextAsync($"Leadernone (last: worker {leaderId})");
        await Assertions.Expect(panel).ToContainTextAsync("Unless it returns, repair starts in 60 min");
        await Assertions.Expect(panel).Not.ToContainTextAsync($"{leaderId} leads");
        await Assertions.Expect(fixture.Page.Locator("#shard-5 [data-leads=true]")).ToHaveCountAsync(0);

        // Only the time changes, so the feed says nothing about the shard.
        time.Advance(TimeSpan.FromMinutes(20));
        await Assertions.Expect(panel).ToContainTextAsync("Unless it returns, repair starts in 40 min");
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task WorkerDetails_ShowTheCapabilities()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 1, collectionCount: 0);
        await fixture.Server.Placement.RegisterWorkerAsync(
            new() { GrpcAddress = "b:1", RaftAddress = "b:2", Capabilities = { "split", "full_snapshots" } });
        var panel = fixture.Page.GetByRole(AriaRole.Dialog);

        await fixture.NavigateAsync("workers/1");
        await Assertions.Expect(panel).ToContainTextAsync("Capabilitiesnone announced");
        await fixture.NavigateAsync("workers/2");
        await Assertions.Expect(panel).ToContainTextAsync("Capabilitiesfull_snapshots, split");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task CollectionDetails_ShowRulesAndProtection()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var state = fixture.Replication.Current;
        var collection = state.Collections["collection-001"] with { IsDeleteProtected = true, Placement = new CollectionPlacement(["gpu"], [], ["eu-1x"]) };
        fixture.Replication.Restore(state with { Revision = state.Revision + 1, Collections = state.Collections.SetItem(collection.Name, collection) });

        await fixture.NavigateAsync("collections/collection-001");

        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Zones to useanyZones to avoideu-1xRequired capabilitiesgpuDeletionprotected");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Page_WithoutALeader_SaysUnavailableAndOffersNoRepair()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        fixture.SetWorkerHealth(1, isHealthy: false);
        await fixture.NavigateAsync("overview");

        fixture.Replication.UpdateStatus(status => status with { Role = RaftRole.Candidate, LeaderNodeId = 0, WaitingFor = "no leader is known" });

        await Assertions.Expect(fixture.Page.Locator(".health")).ToHaveTextAsync("Unavailable");
        await Assertions.Expect(fixture.Page.Locator(".live")).ToContainTextAsync("node 1 does not serve");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Alert)).ToContainTextAsync("no leader is known. This page may be outdated");
        await Assertions.Expect(fixture.Page.Locator(".problems li", new() { HasText = "too few replicas" })).ToContainTextAsync("Nothing is repaired or moved");
        fixture.BrowserErrors.Should().BeEmpty();
    }
}
