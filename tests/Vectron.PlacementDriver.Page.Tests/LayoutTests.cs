using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The layout neither cuts off text nor leaves empty space.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class LayoutTests(Browser browser)
{
    [SkippableFact]
    public async Task Moves_LongestWaitReason_IsNotCutOff()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: 1200, height: 860);
        await fixture.StartDrainAsync(1);
        await fixture.NavigateAsync("moves");
        await Assertions.Expect(fixture.Page.Locator(".row").First).ToBeVisibleAsync();

        // Insert the longest wait reason that a move can have, with the largest possible ids.
        var waitReason = fixture.Page.Locator(".row [title]").Last;
        await waitReason.EvaluateAsync("e => e.textContent = 'the leader, worker 30000, has yet to report worker 29999 as a member at epoch 1048577'");

        (await IsCutOffAsync(waitReason)).Should().BeFalse();
    }

    [SkippableFact]
    public async Task Map_ShardWithFourReplicas_ShowsAllOfThem()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 12, width: 1200, height: 860);
        var state = fixture.Replication.Current;
        var shard = state.Shards[1] with { Replicas = [9, 10, 11, 12], LeaderId = 9, LeaderViews = [9, 9, 9, 9] };
        fixture.Replication.Restore(state with
        {
            Revision = state.Revision + 1,
            Shards = state.Shards.SetItem(1, shard),
        });

        // The shard map is narrowest when the details panel is open.
        await fixture.NavigateAsync("shards/2");
        await Assertions.Expect(fixture.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("As of revision");

        await Assertions.Expect(fixture.Page.Locator("#shard-1 small")).ToHaveTextAsync("9 10 11 12");
        (await IsCutOffAsync(fixture.Page.Locator("#shard-1"))).Should().BeFalse();
    }

    [SkippableTheory]
    [InlineData(400)]
    [InlineData(1200)]
    public async Task Workers_DrainingWorkerInMaintenance_ShowsTheWholeBadge(int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width);
        await fixture.Server.Placement.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        await fixture.NavigateAsync("workers");
        var badge = fixture.Page.Locator(".row .badge").First;
        await Assertions.Expect(badge).ToContainTextAsync("up, draining");
        (await IsCutOffAsync(badge.Locator(".."))).Should().BeFalse();

        await badge.EvaluateAsync("e => e.lastChild.textContent = ' impaired, draining, in maintenance'");

        (await IsCutOffAsync(badge.Locator(".."))).Should().BeFalse();
    }

    [SkippableTheory]
    [InlineData(1280, "worker-12.seed-1.simulated:6201")]
    [InlineData(1400, "worker-12.seed-1.simulated:6201")]
    [InlineData(1920, "vectron-worker-12.vectron-worker.production.svc.cluster.local:9090")]
    public async Task Workers_LongAddress_IsNotCutOff(int width, string address)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width);
        await fixture.Server.Placement.RegisterWorkerAsync(new() { GrpcAddress = address, RaftAddress = "long:9191" });

        await fixture.NavigateAsync("workers");

        var cell = fixture.Page.Locator("[role=gridcell]", new() { HasText = address });
        (await IsCutOffAsync(cell)).Should().BeFalse();
        (await fixture.Page.Locator(".scroll").EvaluateAsync<int>("e => e.scrollWidth - e.clientWidth")).Should().Be(0);
    }

    [SkippableTheory]
    [MemberData(nameof(PageTests.Views), MemberType = typeof(PageTests))]
    public async Task View_InputPlaceholders_AreNotCutOff(string view)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync(view);

        // Allow 16 px for the search field's clear button.
        var cutOffPlaceholders = await fixture.Page.EvaluateAsync<string[]>(
            "() => [...document.querySelectorAll('input[placeholder]')].filter(input => { const style = getComputedStyle(input);" +
            " const context = document.createElement('canvas').getContext('2d'); context.font = style.font;" +
            " return context.measureText(input.placeholder).width + 16 > input.clientWidth - parseFloat(style.paddingLeft) - parseFloat(style.paddingRight); })" +
            ".map(input => input.placeholder)");

        cutOffPlaceholders.Should().BeEmpty();
    }

    [SkippableFact]
    public async Task Overview_WithFewNodes_LeavesNoEmptyColumn()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser);
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(fixture.Page.Locator(".node")).ToHaveCountAsync(1);

        var unusedWidth = await fixture.Page.Locator(".nodes").EvaluateAsync<double>(
            "nodes => nodes.getBoundingClientRect().right - nodes.lastElementChild.getBoundingClientRect().right");

        unusedWidth.Should().BeLessThan(1);
    }

    [SkippableTheory]
    [InlineData(320)]
    [InlineData(390)]
    public async Task Tabs_OnAPhone_AreAllOnTheScreen(int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width, height: 844);
        await fixture.NavigateAsync("overview");
        var tabs = fixture.Page.Locator(".tabs a");

        await Assertions.Expect(tabs).ToHaveCountAsync(PageTests.Views.Count);
        foreach (var tab in await tabs.AllAsync())
        {
            await Assertions.Expect(tab).ToBeInViewportAsync(new() { Ratio = 0.99f });
        }
    }

    [SkippableTheory]
    [InlineData("workers", 400)]
    [InlineData("workers", 1280)]
    [InlineData("collections", 400)]
    [InlineData("collections", 1280)]
    public async Task Table_SortedByAnyColumn_ShowsWholeHeadersWithoutScrolling(string view, int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width);
        await fixture.NavigateAsync(view);
        await Assertions.Expect(fixture.Page.Locator(".row").First).ToBeVisibleAsync();

        foreach (var header in await fixture.Page.GetByRole(AriaRole.Columnheader).AllAsync())
        {
            await header.Locator("button").DispatchEventAsync("click");
            await Assertions.Expect(header).Not.ToHaveAttributeAsync("aria-sort", "none");
            (await header.EvaluateAsync<bool>("e => e.scrollWidth > e.clientWidth")).Should().BeFalse("{0} must fit", await header.InnerTextAsync());
        }

        (await fixture.Page.Locator(".scroll").EvaluateAsync<int>("e => e.scrollWidth - e.clientWidth")).Should().Be(0);
    }

    [SkippableFact]
    public async Task Map_OnAPhone_ShowsEachShardsIdAndReplicas()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: 390, height: 844);

        await fixture.NavigateAsync("shards");

        await Assertions.Expect(fixture.Page.Locator("#shard-16 b")).ToHaveTextAsync("16");
        await Assertions.Expect(fixture.Page.Locator("#shard-16 small")).ToHaveTextAsync(string.Join(' ', fixture.Replication.Current.Shards[16].Replicas));
        (await IsCutOffAsync(fixture.Page.Locator("#shard-16"))).Should().BeFalse();
    }

    [SkippableTheory]
    [InlineData(360)]
    [InlineData(390)]
    [Trait("Category", "Long")]
    public async Task Workers_OnAPhone_ShowTheAddress(int width)
    {
        const string Address = "worker-12.eu.internal:9090";
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, width: width, height: 844);
        await fixture.Server.Placement.RegisterWorkerAsync(new() { GrpcAddress = Address, RaftAddress = "long:9191" });

        await fixture.NavigateAsync("workers");

        var cell = fixture.Page.Locator("[role=gridcell]", new() { HasText = Address });
        await Assertions.Expect(cell).ToContainTextAsync("0 replicas, leads 0");
        (await IsCutOffAsync(cell)).Should().BeFalse();
        (await cell.Locator(".whole").EvaluateAsync<string>(VisibleText.Script)).Should().Be(Address);
        (await fixture.Page.Locator(".scroll").EvaluateAsync<int>("e => e.scrollWidth - e.clientWidth")).Should().Be(0);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task WorkersOnAPhone_WithShortAddresses_ShowTheirWholeCounts()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 3, collectionCount: 8, width: 390);

        await fixture.NavigateAsync("workers");

        var cell = fixture.Page.GetByRole(AriaRole.Gridcell).Filter(new() { HasText = "128 replicas" }).First;
        (await IsCutOffAsync(cell)).Should().BeFalse();
    }

    // Whether the text overflows its element.
    private static Task<bool> IsCutOffAsync(ILocator element) => element.EvaluateAsync<bool>(
        "element => { const box = element.getBoundingClientRect(); const parts = [...element.querySelectorAll('b, small')];" +
        " return (parts.length ? parts : [element]).some(part => { const text = document.createRange(); text.selectNodeContents(part); const rect = text.getBoundingClientRect();" +
        " return rect.left < box.left - 1 || rect.right > box.right + 1 || rect.bottom > box.bottom + 1; }); }");
}
