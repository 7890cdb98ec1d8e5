using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The layout neither cuts off text nor leaves empty space.</summary>
[Collection(Browser.Collection)]
public sealed class LayoutTests(Browser browser, StillScenes scenes) : IClassFixture<StillScenes>
{
    [SkippableFact]
    public async Task Moves_LongestWaitReason_IsNotCutOff()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser, width: 1200, height: 860);
        await scene.Server.Placement.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" });
        var operations = new OperationsService.OperationsServiceClient(scene.Server.Channel);
        var plan = await operations.PlanMovesAsync(new PlanMovesRequest());
        await operations.ApplyPlanAsync(new ApplyPlanRequest { Hash = plan.Hash });
        await scene.GoAsync("moves");
        await Assertions.Expect(scene.Page.Locator(".row").First).ToBeVisibleAsync();

        // Insert the longest wait reason that a move can have, with the largest possible ids.
        var sentence = scene.Page.Locator(".row [title]").Last;
        await sentence.EvaluateAsync("e => e.textContent = 'the leader, worker 30000, has yet to report worker 29999 as a member at epoch 1048577'");

        (await IsCutOffAsync(sentence)).Should().BeFalse();
    }

    [SkippableFact]
    public async Task Map_ShardWithFourReplicas_ShowsAllOfThem()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser, workers: 12, width: 1200, height: 860);
        var now = scene.Replication.Current;
        scene.Replication.Restore(now with
        {
            Revision = now.Revision + 1,
            Shards = now.Shards.SetItem(1, now.Shards[1] with { Replicas = [9, 10, 11, 12], LeaderId = 9 }),
        });

        // The map is narrowest when the drawer is open.
        await scene.GoAsync("shards/2");
        await Assertions.Expect(scene.Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("As of revision");

        await Assertions.Expect(scene.Page.Locator("#shard-1 small")).ToHaveTextAsync("10 11 12");
        (await IsCutOffAsync(scene.Page.Locator("#shard-1"))).Should().BeFalse();
    }

    [SkippableTheory]
    [MemberData(nameof(PageTests.Views), MemberType = typeof(PageTests))]
    public async Task View_InputPlaceholders_AreNotCutOff(string view)
    {
        Browser.Require();
        var scene = await scenes.OfAsync(width: 1400);
        await scene.GoAsync(view);

        // Allow 16 px for the search field's clear button.
        var cutOffPlaceholders = await scene.Page.EvaluateAsync<string[]>(
            "() => [...document.querySelectorAll('input[placeholder]')].filter(input => { const style = getComputedStyle(input);" +
            " const pen = document.createElement('canvas').getContext('2d'); pen.font = style.font;" +
            " return pen.measureText(input.placeholder).width + 16 > input.clientWidth - parseFloat(style.paddingLeft) - parseFloat(style.paddingRight); })" +
            ".map(input => input.placeholder)");

        cutOffPlaceholders.Should().BeEmpty();
    }

    [SkippableFact]
    public async Task Overview_WithFewNodes_LeavesNoEmptyColumn()
    {
        Browser.Require();
        await using var scene = await PageScene.OpenAsync(browser);
        await scene.GoAsync("overview");
        await Assertions.Expect(scene.Page.Locator(".node")).ToHaveCountAsync(1);

        var unusedWidth = await scene.Page.Locator(".nodes").EvaluateAsync<double>(
            "nodes => nodes.getBoundingClientRect().right - nodes.lastElementChild.getBoundingClientRect().right");

        unusedWidth.Should().BeLessThan(1);
    }

    [SkippableTheory]
    [InlineData(320)]
    [InlineData(390)]
    public async Task Tabs_OnAPhone_AreAllOnTheScreen(int width)
    {
        Browser.Require();
        var scene = await scenes.OfAsync(width, height: 844);
        await scene.GoAsync("overview");
        var tabs = scene.Page.Locator(".tabs a");

        await Assertions.Expect(tabs).ToHaveCountAsync(PageTests.Views.Count);
        foreach (var tab in await tabs.AllAsync())
        {
            await Assertions.Expect(tab).ToBeInViewportAsync(new() { Ratio = 0.99f });
        }
    }

    // Whether the text overflows its element.
    private static Task<bool> IsCutOffAsync(ILocator element) => element.EvaluateAsync<bool>(
        "shows => { const box = shows.getBoundingClientRect(); const parts = [...shows.querySelectorAll('b, small')];" +
        " return (parts.length ? parts : [shows]).some(part => { const text = document.createRange(); text.selectNodeContents(part); const of = text.getBoundingClientRect();" +
        " return of.left < box.left - 1 || of.right > box.right + 1 || of.bottom > box.bottom + 1; }); }");
}
