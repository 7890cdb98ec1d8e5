using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page flags workers that send heartbeats but do not serve their shards.</summary>
[Collection(Browser.CollectionName)]
public sealed class ImpairedWorkerTests(Browser browser)
{
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Worker_WithHungReplica_IsFlagged()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var shardId = fixture.Replication.Current.Workers[2].Shards.First();

        fixture.Replication.Apply(new MarkHungReplicas([new HungReplicas(2, [shardId])]));

        await AssertWorkerIsFlaggedAsync(fixture, "impaired", "is impaired: it sends heartbeats, but does not serve");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Worker_ThatSurvivesTheOtherTwo_IsNotFlagged()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 3);
        var state = fixture.Replication.Current;
        var detector = new HungReplicaDetector();
        detector.Restart(state.ClockUnixMs);
        detector.RecordMembershipReport(1, state.Workers[1].Shards.First(), state.ClockUnixMs);
        fixture.SetWorkerHealth(2, isHealthy: false);
        fixture.SetWorkerHealth(3, isHealthy: false);

        foreach (var elapsedMs in (long[])[60_000, 600_000])
        {
            var current = fixture.Replication.Current;
            var hungShardIds = detector.ObserveReplicas(current, current.Workers[1], state.ClockUnixMs + elapsedMs);
            fixture.Replication.Apply(new MarkHungReplicas([new HungReplicas(1, [.. hungShardIds])]));
        }

        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator(".problems")).ToContainTextAsync("no live majority");
        await Assertions.Expect(fixture.Page.Locator("main")).Not.ToContainTextAsync("impaired");
        await fixture.NavigateAsync("workers/1");
        await Assertions.Expect(fixture.Page.Locator("#drawer-title .badge")).ToHaveTextAsync("● up");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Worker_WithMarkedCopy_IsFlagged()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);

        fixture.Replication.Apply(new MarkCopies(2, [fixture.Replication.Current.Workers[2].Shards.First()]));

        await AssertWorkerIsFlaggedAsync(fixture, "up, 1 unverified or incomplete copy", "vectors on worker 2");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Worker_RunningAnUnknownShard_IsFlagged()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);

        await fixture.Server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2", RunningShards = { 9_999 } });

        await AssertWorkerIsFlaggedAsync(fixture, "impaired", "so it gets empty assignment lists");
    }

    /// <summary>Uses a search-only worker, because its assignment list contains every shard in the cluster.</summary>
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Worker_WithOversizedAssignmentList_IsFlagged()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var registration = await fixture.Server.Placement.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            GrpcAddress = "search:9090",
            RaftAddress = "search:9191",
            Capabilities = { WorkerCapability.SearchOnly },
        });
        await fixture.Server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = registration.WorkerId });

        // The driver refuses a collection that would make the list too long, so the worker is hidden meanwhile.
        var state = fixture.Replication.Current;
        var worker = state.Workers.Values.Single(each => each.IsSearchOnly);
        fixture.Replication.Restore(state with { Workers = state.Workers.Remove(worker.Id) });
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 4096)]));
        for (var i = 1; i <= 4; i++)
        {
            await fixture.Server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = $"large-{i}", Dimension = 4 });
        }

        state = fixture.Replication.Current;
        fixture.Replication.Restore(state with { Workers = state.Workers.SetItem(worker.Id, worker) });

        await AssertWorkerIsFlaggedAsync(fixture, "search:9090", "longer than the 4 MiB");
    }

    private static async Task AssertWorkerIsFlaggedAsync(PageFixture fixture, string rowText, string problemText)
    {
        await fixture.NavigateAsync("workers");
        await Assertions.Expect(fixture.Page.Locator(".row", new() { HasText = rowText })).ToHaveCountAsync(1);
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.List, new() { Name = "Problems" })).ToContainTextAsync(problemText);
        fixture.BrowserErrors.Should().BeEmpty();
    }
}
