using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>Each simulated worker has a connection of its own, whose end tells the driver about a stop.</summary>
public sealed class StoppedWorkerTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task StoppedWorker_LeavesTheRoutesBeforeItsSilenceCounts_AndReturnsAfterItsStart()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var patient = await fixture.RunAsync("settings", "set", "suspect_after_ms=10m", "unhealthy_after_ms=10m");
        patient.ExitCode.Should().Be(0, patient.ToString());

        await fixture.Workers[1].StopAsync();
        await Eventually.ResultAsync(fixture.GetRoutedWorkerIdsAsync, ids => ids is [1, 3]);

        await fixture.Workers[1].StartAsync();
        await Eventually.ResultAsync(fixture.GetRoutedWorkerIdsAsync, ids => ids is [1, 2, 3]);
    }
}
