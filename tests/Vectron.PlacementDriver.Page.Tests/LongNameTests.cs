using Microsoft.Playwright;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Long ids and names can be read, told apart and found.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class LongNameTests(Browser browser)
{
    private const string NameStart = "product-embeddings-of-the-european-shops-with-descriptions-";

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
        await Assertions.Expect(fixture.Page.Locator(".row .shortened")).ToHaveTextAsync([NameStart + "test"]);
    }

    [SkippableTheory]
    [InlineData("shards", 360)]
    [InlineData("shards/1000000001", 1200)]
    [InlineData("collections", 360)]
    [InlineData("workers?find=shops", 360)]
    public async Task Names_ThatDifferAtTheirEnd_LookDifferent(string view, int width)
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await OpenAsync(width);
        foreach (var host in (string[])[NameStart + "live", NameStart + "test"])
        {
            await fixture.Server.Placement.RegisterWorkerAsync(
                new() { GrpcAddress = $"{host}:1", RaftAddress = $"{host}:2" });
        }

        await fixture.NavigateAsync(view);

        var names = fixture.Page.Locator(".shortened");
        (await names.First.EvaluateAsync<string>(VisibleText.Script)).Should().Match("pro*-live*");
        (await names.Last.EvaluateAsync<string>(VisibleText.Script)).Should().Match("pro*-test*");
    }

    private async Task<PageFixture> OpenAsync(int width)
    {
        var fixture = await PageFixture.OpenAsync(browser, collectionCount: 0, width: width);
        foreach (var name in (string[])[NameStart + "live", NameStart + "test"])
        {
            var creation = new CreateCollection(name, 4, Distance.Cosine) { FirstShardId = 1_000_000_001 };
            fixture.Replication.Apply(creation).IsAccepted.Should().BeTrue();
        }

        await fixture.ReportShardLeadersAsync();
        return fixture;
    }
}
