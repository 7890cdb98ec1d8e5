using System.Diagnostics;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Tests the web page in a real browser.</summary>
[Collection(Browser.CollectionName)]
public sealed class PageTests(Browser browser, ITestOutputHelper output)
{
    private const int PhoneWidth = 390;

    public static TheoryData<string> Views => ["overview", "shards", "moves", "workers", "collections", "nodes", "activity"];

    [SkippableTheory]
    [InlineData("overview")]
    [InlineData("workers")]
    [Trait("Category", "Long")]
    public async Task View_WithoutWorkers_SaysHowToGetSome(string view)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 0, collectionCount: 0);

        await fixture.NavigateAsync(view);

        await Assertions.Expect(fixture.Page.Locator("main")).ToContainTextAsync("docs/start/try-it.md");
    }

    [SkippableFact]
    public async Task Overview_HealthyCluster_ShowsHealthyAndUpdatesLive()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("");

        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Status).First).ToContainTextAsync("Healthy");
        await Assertions.Expect(FindTile(fixture, "Workers up")).ToContainTextAsync("6 of 6");
        await Assertions.Expect(FindTile(fixture, "Shards")).ToContainTextAsync("32");

        await fixture.Server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = "live", Dimension = 4 });

        await Assertions.Expect(FindTile(fixture, "Shards")).ToContainTextAsync("48");
        var newestEvent = fixture.Page.Locator(".entries li").First;
        await Assertions.Expect(newestEvent).ToContainTextAsync("collection 'live' was created with 16 shards");
        await Assertions.Expect(newestEvent).ToContainTextAsync("by anonymous at 127.0.0.1");
        fixture.BrowserErrors.Should().BeEmpty();
        fixture.RequestedUrls.Should().OnlyContain(url => url.Authority == fixture.Server.Http.Authority, "the page loads nothing from other hosts");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Overview_WorkersGoSilentAndReturn_ShowsAndClearsProblems()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("overview");

        fixture.SetWorkerHealth(1, isHealthy: false);
        var problems = fixture.Page.GetByRole(AriaRole.List, new() { Name = "Problems" });
        await Assertions.Expect(problems).ToContainTextAsync("Worker 1 at worker-1:9090 is silent");
        await Assertions.Expect(problems).ToContainTextAsync("have too few replicas");

        fixture.SetWorkerHealth(2, isHealthy: false);
        await Assertions.Expect(problems).ToContainTextAsync("no live majority, so writes fail");
        await Assertions.Expect(fixture.Page.Locator(".health")).ToHaveAttributeAsync("data-state", "critical");

        fixture.SetWorkerHealth(1, isHealthy: true);
        fixture.SetWorkerHealth(2, isHealthy: true);
        await Assertions.Expect(fixture.Page.Locator(".health")).ToContainTextAsync("Healthy");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardMap_ClickOnAShard_ShowsTheShardDetails()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("shards");
        var shard = fixture.Replication.Current.Shards[5];

        await fixture.Page.Locator("#shard-5").ClickAsync();

        var dialog = fixture.Page.GetByRole(AriaRole.Dialog);
        await Assertions.Expect(dialog).ToContainTextAsync("Serving with full redundancy: 3 of 3 replicas.");
        await Assertions.Expect(dialog).ToContainTextAsync(shard.PlacementReason);
        await Assertions.Expect(dialog).ToContainTextAsync($"{shard.Range.Start:x16}");
        fixture.Page.Url.Should().EndWith("#/shards/5", "the URL can be shared");

        fixture.SetWorkerHealth(shard.Replicas[1], isHealthy: false);
        await Assertions.Expect(dialog).ToContainTextAsync("Serving with reduced redundancy: 2 of 3 replicas.");
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardDetails_NonMemberWorkerEntered_ShowsTheDeciderResults()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        var shard = fixture.Replication.Current.Shards[5];
        var nonMemberId = fixture.Replication.Current.Workers.Keys.First(worker => !shard.Replicas.Contains(worker));
        await fixture.NavigateAsync("shards/5");
        var dialog = fixture.Page.GetByRole(AriaRole.Dialog);

        await dialog.GetByLabel("Worker").FillAsync($"{nonMemberId}");
        await dialog.GetByLabel("Worker").PressAsync("Enter");

        await Assertions.Expect(dialog.Locator("table").Last).ToContainTextAsync("Decider");
        await Assertions.Expect(dialog).ToContainTextAsync($"orker {nonMemberId}"); // Matches "Worker" or "worker".

        await dialog.GetByLabel("Worker").FillAsync("99");
        await dialog.GetByLabel("Worker").PressAsync("Enter");
        await Assertions.Expect(dialog).ToContainTextAsync("worker 99 not found");
        await Assertions.Expect(dialog).ToContainTextAsync(shard.PlacementReason);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Moves_DuringADrain_ShowProgressAndWaitReasons()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("moves");
        await Assertions.Expect(fixture.Page.GetByText("No moves are in progress or needed.")).ToBeVisibleAsync();

        await fixture.StartDrainAsync(1);

        var rows = fixture.Page.Locator(".row");
        await Assertions.Expect(rows.First).ToContainTextAsync("drain");
        await Assertions.Expect(rows.First).ToContainTextAsync("starting");
        await Assertions.Expect(fixture.Page.GetByLabel("Progress")).ToContainTextAsync("in progress");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Progressbar)).ToBeVisibleAsync();
        var movingShard = fixture.Replication.Current.Shards.Values.First(shard => shard.Move is not null);
        await rows.First.ClickAsync();
        var dialog = fixture.Page.GetByRole(AriaRole.Dialog);
        await Assertions.Expect(dialog).ToContainTextAsync("Move in progress: drain");
        await Assertions.Expect(dialog).ToContainTextAsync(movingShard.Move!.Reason);
        await fixture.Page.Keyboard.PressAsync("Escape");

        await fixture.Page.GetByRole(AriaRole.Link, new() { Name = "Activity" }).ClickAsync();
        await Assertions.Expect(fixture.Page.Locator(".entries")).ToContainTextAsync("drain of shard");
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(FindTile(fixture, "Moves")).ToContainTextAsync("in progress");
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Overview_PausedOrFrozenCluster_ShowsTheReason()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("overview");
        var problems = fixture.Page.GetByRole(AriaRole.List, new() { Name = "Problems" });
        var operations = new OperationsService.OperationsServiceClient(fixture.Server.Channel);

        await operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "rebalance", Reason = "load test" });
        await Assertions.Expect(problems).ToContainTextAsync("Rebalance has been paused since");

        await operations.DeclareRestoreAsync(new DeclareRestoreRequest());
        await Assertions.Expect(problems).ToContainTextAsync("The cluster has been frozen since");
        await Assertions.Expect(fixture.Page.Locator(".health")).ToHaveAttributeAsync("data-state", "critical");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardMap_KeyboardInput_MovesTheSelectionAndOpensAndClosesTheDetails()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("shards");
        var map = fixture.Page.GetByLabel("Map of the shards over the key space");
        await map.FocusAsync();

        await map.PressAsync("ArrowDown");
        await map.PressAsync("ArrowRight");
        await map.PressAsync("ArrowRight");
        await map.PressAsync("ArrowDown");
        await Assertions.Expect(map).ToHaveAttributeAsync("aria-activedescendant", "shard-19");
        await map.PressAsync("Enter");

        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Shard 19");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Button, new() { Name = "Close" })).ToBeFocusedAsync();
        await fixture.Page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
        await Assertions.Expect(map).ToBeFocusedAsync();
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task ShardMap_Enter_DoesNotOpenAShardThatTheSearchHasHidden()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("shards");
        var map = fixture.Page.GetByLabel("Map of the shards over the key space");
        await map.PressAsync("ArrowDown");
        await Assertions.Expect(map).ToHaveAttributeAsync("aria-activedescendant", "shard-1");
        await fixture.Page.GetByLabel("Find").FillAsync("collection-002");
        await Assertions.Expect(fixture.Page.Locator("#shard-1")).ToHaveCountAsync(0);

        await map.PressAsync("Enter");

        (await fixture.Page.EvaluateAsync<string>("location.hash")).Should().Be("#/shards?find=collection-002");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Counts_OfOne_AreSingular()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 1, collectionCount: 0);
        var collections = new Protocol.Admin.V1.CollectionService.CollectionServiceClient(fixture.Server.Channel);
        await collections.CreateCustomCollectionAsync(
            new() { Name = "one", Dimension = 4, Shards = 1, Rules = new() { ReplicationFactor = 1 } });

        foreach (var (view, text) in ((string, string)[])
            [("collections/one", "1 shard"), ("workers/1", "1 replica, leads 0")])
        {
            await fixture.NavigateAsync(view);
            await Assertions.Expect(fixture.Page.Locator(".drawer h3").Last).ToHaveTextAsync(text);
            (await fixture.Page.Locator(".bar-top p").InnerTextAsync()).Should().MatchRegex("^1 of 1 [a-z]+[^s]$");
        }
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Workers_SortAndFilter_UpdateTheRows()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 12);
        await fixture.NavigateAsync("workers");
        var rows = fixture.Page.Locator(".row");

        await fixture.Page.GetByRole(AriaRole.Button, new() { Name = "Vectors" }).ClickAsync();
        await fixture.Page.GetByRole(AriaRole.Button, new() { Name = "Vectors" }).ClickAsync();
        await Assertions.Expect(rows.First).ToContainTextAsync("worker-12:9090");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Columnheader, new() { Name = "Vectors" })).ToHaveAttributeAsync("aria-sort", "descending");

        await fixture.Page.GetByLabel("Find").FillAsync("eu-1b");
        await Assertions.Expect(rows).ToHaveCountAsync(4);
        await rows.First.ClickAsync();
        // In "8 replicas, leads 3", for example, the worker has 8 replicas and is the leader of 3 shards.
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("replicas, leads");
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Page_NodeStops_ShowsConnectionLostAndKeepsTheData()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("overview");

        await fixture.Server.StopAsync();

        await Assertions.Expect(fixture.Page.Locator(".live")).ToContainTextAsync("connection lost");
        await Assertions.Expect(FindTile(fixture, "Shards")).ToContainTextAsync("32");
    }

    [SkippableTheory]
    [MemberData(nameof(Views))]
    [Trait("Category", "Long")]
    public async Task View_OnAPhone_NeedsNoHorizontalScrolling(string view)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: PhoneWidth, height: 844);
        await fixture.NavigateAsync(view);

        (await fixture.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).Should().BeLessThanOrEqualTo(PhoneWidth);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task SelectedTheme_AfterReload_IsPreserved()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("overview");
        var lightBackground = await GetBackgroundColorAsync(fixture);

        await fixture.Page.GetByRole(AriaRole.Button, new() { Name = "Colours" }).ClickAsync();
        await fixture.Page.GetByRole(AriaRole.Button, new() { Name = "Colours" }).ClickAsync();
        var darkBackground = await GetBackgroundColorAsync(fixture);
        await fixture.Page.ReloadAsync();

        darkBackground.Should().NotBe(lightBackground);
        (await GetBackgroundColorAsync(fixture)).Should().Be(darkBackground);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Page_LargeCluster_RendersOnlyVisibleItemsAndScrollsToTheEnd()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 1000, collectionCount: 625);
        var stopwatch = Stopwatch.StartNew();
        await fixture.NavigateAsync("shards");
        await Assertions.Expect(fixture.Page.Locator("#shard-1")).ToBeVisibleAsync();
        output.WriteLine($"10,000 shards and 1,000 workers: the map appears after {stopwatch.ElapsedMilliseconds} ms");

        (await fixture.Page.Locator(".cell").CountAsync()).Should().BeLessThan(800, "only visible cells are rendered");
        var map = fixture.Page.GetByLabel("Map of the shards over the key space");
        stopwatch.Restart();
        await map.PressAsync("End");
        await Assertions.Expect(fixture.Page.Locator("#shard-9985")).ToBeVisibleAsync();
        output.WriteLine($"scrolling from the first to the last collection: {stopwatch.ElapsedMilliseconds} ms");

        stopwatch.Restart();
        await fixture.Page.GetByRole(AriaRole.Link, new() { Name = "Workers" }).ClickAsync();
        await Assertions.Expect(fixture.Page.Locator(".row").First).ToBeVisibleAsync();
        output.WriteLine($"opening the list of 1,000 workers: {stopwatch.ElapsedMilliseconds} ms");
        (await fixture.Page.Locator(".row").CountAsync()).Should().BeLessThan(80);

        var rebuildMs = await fixture.Page.EvaluateAsync<double>(
            "async () => { const { model } = await import('./model.js'); const { store } = await import('./store.js');" +
            " const start = performance.now(); for (let i = 0; i < 10; i++) { store.version++; model(); } return (performance.now() - start) / 10; }");
        output.WriteLine($"rebuilding the model after a change: {rebuildMs:0.0} ms");
    }

    private static ILocator FindTile(PageFixture fixture, string title) => fixture.Page.Locator(".tile", new() { HasText = title });

    private static Task<string> GetBackgroundColorAsync(PageFixture fixture) =>
        fixture.Page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor");
}
