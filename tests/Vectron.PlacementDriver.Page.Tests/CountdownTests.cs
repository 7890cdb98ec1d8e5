using Microsoft.Extensions.Time.Testing;
using Microsoft.Playwright;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>The page's ages and countdowns go on while the log gets no entry.</summary>
[Collection(Browser.CollectionName)]
public sealed class CountdownTests(Browser browser)
{
    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 0, 0, TimeSpan.Zero));

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Overview_StateDoesNotChange_CountsTheSilenceOn()
    {
        Browser.SkipIfNotInstalled();
        await using var fixture = await PageFixture.OpenAsync(browser, time: time);
        fixture.SetWorkerHealth(1, isHealthy: false);
        await fixture.NavigateAsync("overview");

        time.Advance(TimeSpan.FromSeconds(7));

        await Assertions.Expect(fixture.Page.Locator(".problems")).ToContainTextAsync("no heartbeat for 7 s");
    }

    [Fact]
    public void PresentState_NodeDoesNotServe_KeepsTheClockOfTheState()
    {
        var replication = new InMemoryReplicationHost(time);
        replication.UpdateStatus(status => status with { WaitingFor = "no leader is known" });

        time.Advance(TimeSpan.FromMinutes(5));

        PresentState.Of(replication).ClockUnixMs.Should().Be(replication.Current.ClockUnixMs);
    }
}
