using Microsoft.Playwright;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Long ids and names can be read, told apart and found.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class LongNameTests(Browser browser)
{
    private const string NameStart = "product-embeddings-of-the-european-shops.with-descriptions-and-prices-";
    private const string NameEnd = ".second-generation-of-the-model.in-all-languages";

    // Searches as the browser's own search does, and returns the text that a user would then copy.
    private const string FindScript = """
        text => {
          getSelection().removeAllRanges();
          return window.find(text) ? getSelection().toString() : "";
        }
        """;

    private const string RowsFitScript = """
        () => {
          const rows = [...document.querySelectorAll(".all > *")];
          const boxes = rows.map(row => row.getBoundingClientRect());
          return rows.length > 1 && rows.every(row => row.scrollHeight <= row.clientHeight)
            && boxes.slice(1).every((box, index) => Math.abs(box.top - boxes[index].bottom) <= 1);
        }
        """;

    private static readonly string[] Names = [NameStart + "live" + NameEnd, NameStart + "test" + NameEnd];

    [SkippableTheory]
    [InlineData("shards", 390, "002")]
    [InlineData("shards/1000000001", 1200, "002")]
    [InlineData("shards", 1400, "002")]
    [InlineData("shards?find=002", 390, "1000000002")]
    public async Task Map_TenDigitId_ShowsAllOrItsLastDigits(string view, int width, string expected)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenAsync(width);

        await fixture.NavigateAsync(view);

        var id = fixture.Page.Locator("#shard-1000000002 b");
        (await id.EvaluateAsync<string>(VisibleText.Script)).Should().Be(expected);
    }

    [SkippableTheory]
    [InlineData(360)]
    [InlineData(1200)]
    public async Task Moves_TenDigitId_IsShownWhole(int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenAsync(width);
        await fixture.StartDrainAsync(1);

        await fixture.NavigateAsync("moves");

        var id = fixture.Page.GetByRole(AriaRole.Gridcell).First;
        (await id.EvaluateAsync<string>(VisibleText.Script)).Should().MatchRegex("^10000000[0-9]{2}$");
        (await fixture.Page.Locator(".scroll").EvaluateAsync<int>("e => e.scrollWidth - e.clientWidth")).Should().Be(0);
    }

    [SkippableTheory]
    [InlineData("1000000021")]
    [InlineData("021")]
    public async Task Search_ForAnIdOrItsLastDigits_FindsTheShardAndItsCollection(string search)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenAsync(1400);

        await fixture.NavigateAsync("shards");
        await fixture.Page.GetByLabel("Find").FillAsync(search);
        await Assertions.Expect(fixture.Page.Locator(".cell b")).ToHaveTextAsync(["1000000021"]);

        await fixture.NavigateAsync($"collections?find={search}");
        await Assertions.Expect(fixture.Page.Locator(".row .whole")).ToHaveTextAsync([Names[1]]);
    }

    [SkippableTheory]
    [InlineData("shards", 360)]
    [InlineData("shards/1000000001", 1200)]
    [InlineData("collections", 360)]
    [InlineData("collections", 1400)]
    [InlineData("workers?find=shops", 360)]
    [InlineData("activity", 360)]
    public async Task Names_ThatDifferInTheMiddle_AreShownWholeAndCanBeFoundAndCopied(string view, int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenAsync(width);
        foreach (var host in Names)
        {
            await fixture.Server.Placement.RegisterWorkerAsync(
                new() { GrpcAddress = $"{host}:1", RaftAddress = $"{host}:2" });
        }

        await fixture.NavigateAsync(view);

        var shown = fixture.Page.Locator(view == "activity" ? "[data-kind=collection] + span" : ".whole");
        foreach (var name in Names)
        {
            var element = shown.Filter(new() { HasText = name }).First;
            (await element.EvaluateAsync<string>(VisibleText.Script)).Should().Contain(name);
            (await fixture.Page.EvaluateAsync<string>(FindScript, name)).Should().Be(name);
        }
    }

    [SkippableTheory]
    [InlineData("shards")]
    [InlineData("collections")]
    public async Task Rows_WithLongNames_NeitherOverlapNorLeaveGapsWhenTheWindowChanges(string view)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenAsync(1400);
        await fixture.NavigateAsync(view);

        foreach (var width in (int[])[360, 800, 1400])
        {
            await fixture.Page.SetViewportSizeAsync(width, 1000);
            await fixture.Page.WaitForFunctionAsync(RowsFitScript);
        }

        fixture.BrowserErrors.Should().BeEmpty();
    }

    private async Task<PageFixture> OpenAsync(int width)
    {
        var fixture = await PageFixture.OpenAsync(browser, collectionCount: 0, width: width);
        foreach (var name in Names)
        {
            var creation = new CreateCollection(name, 4, Distance.Cosine) { FirstShardId = 1_000_000_001 };
            fixture.Replication.Apply(creation).IsAccepted.Should().BeTrue();
        }

        await fixture.ReportShardLeadersAsync();
        return fixture;
    }
}
