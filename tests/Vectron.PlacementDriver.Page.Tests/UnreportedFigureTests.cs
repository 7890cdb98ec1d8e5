using Microsoft.Playwright;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page has no column, tile or chart for a figure that no worker reports.</summary>
[Collection(Browser.CollectionName)]
[Trait("Category", "Long")]
public sealed class UnreportedFigureTests(Browser browser)
{
    private static readonly string[] FirstColumns = ["Worker", "Health", "Address"];
    private static readonly string[] LastColumns = ["Replicas", "Leads", "Heard"];

    [SkippableFact]
    public async Task Figures_AreHidden_UntilOneWorkerReportsThem()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 0, collectionCount: 0);
        var page = fixture.Page;
        foreach (var id in (string[])["1", "2"])
        {
            await fixture.Server.Placement.RegisterWorkerAsync(
                new() { GrpcAddress = $"worker:{id}", RaftAddress = $"raft:{id}" });
            await fixture.Server.Placement.HeartbeatAsync(CreatePlaceholders(id));
        }

        await fixture.NavigateAsync("workers/1");
        await ExpectColumnsAsync(page);
        await Assertions.Expect(page.Locator("main")).ToContainTextAsync("watch those disks yourself");
        await Assertions.Expect(page.GetByRole(AriaRole.Dialog))
            .ToContainTextAsync("CPUnot reportedMemorynot reportedDisknot reportedVectorsnot reported");
        await fixture.NavigateAsync("overview");
        await Assertions.Expect(page.Locator(".chart")).ToHaveCountAsync(1);
        await Assertions.Expect(page.Locator(".tiles")).Not.ToContainTextAsync("Vectors");

        await fixture.Server.Placement.HeartbeatAsync(
            new() { WorkerId = "2", CpuUsagePercent = 9, QueriesPerSecond = 7, VectorCount = 300 });

        await Assertions.Expect(page.Locator(".chart")).ToHaveCountAsync(2);
        await Assertions.Expect(page.Locator(".tiles")).ToContainTextAsync("Vectors3001 of 2 workers report");
        await fixture.NavigateAsync("workers");
        await ExpectColumnsAsync(page, "CPU", "Queries/s", "Vectors");
        fixture.BrowserErrors.Should().BeEmpty();
    }

    [SkippableFact]
    public async Task WhenTheFiguresEnd_TheSortedColumnGoes_AndQueriesStayAtZero()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, workerCount: 1, collectionCount: 0);
        await fixture.NavigateAsync("workers");
        await fixture.Page.GetByRole(AriaRole.Button, new() { Name = "CPU" }).ClickAsync();

        await fixture.Server.Placement.HeartbeatAsync(CreatePlaceholders("1"));

        await ExpectColumnsAsync(fixture.Page, "Location", "Queries/s");
        await Assertions.Expect(fixture.Page.Locator(".row")).ToHaveCountAsync(1);
        fixture.BrowserErrors.Should().BeEmpty();
    }

    // This is what Vectron's workers send.
    private static HeartbeatRequest CreatePlaceholders(string workerId) =>
        new() { WorkerId = workerId, CpuUsagePercent = 50, MemoryUsagePercent = 2, DiskUsagePercent = 50 };

    private static async Task ExpectColumnsAsync(IPage page, params string[] optionalColumns)
    {
        string[] titles = [.. FirstColumns, .. optionalColumns, .. LastColumns];
        var headers = page.GetByRole(AriaRole.Columnheader);
        await Assertions.Expect(headers).ToHaveCountAsync(titles.Length);
        await Assertions.Expect(headers).ToContainTextAsync(titles);
    }
}
