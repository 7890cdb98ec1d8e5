namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary><c>worker maintenance --wait</c> tells a script when a worker may stop.</summary>
public sealed class MaintenanceCommandTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_OnStartingAndEndingMaintenance_ReturnsOnceTheWorkerLeavesOrRejoinsTheRoutes()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        foreach (var worker in fixture.Workers.All.Take(2))
        {
            var startRun = await StartMaintenanceAsync(fixture, worker.Id);
            startRun.Output.Should().StartWith($"worker {worker.Id} may stop", startRun.ToString());
            await worker.StopAsync();

            var earlyEndRun = await fixture.RunAsync("worker", "maintenance", $"{worker.Id}", "0", "--wait", "--wait-timeout", "100ms");
            earlyEndRun.ExitCode.Should().Be(8);
            (await fixture.GetRoutedWorkerIdsAsync()).Should().NotContain(worker.Id, "the worker is still stopped, although its maintenance has ended");

            await worker.StartAsync();
            (await fixture.RunAsync("worker", "maintenance", $"{worker.Id}", "0", "--wait")).ExitCode.Should().Be(0);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_WhenTheWorkerMustNotStop_FailsWithTheReason()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        (await fixture.RunAsync("worker", "maintenance", "1", "35s", "--wait")).Errors.Should().Contain("leaves no time for a restart");

        await fixture.RunAsync("worker", "maintenance", "1", "10m");
        await ShouldFailAsync(2, "2 shards would have no majority, because worker 1 is in maintenance. Nothing was");
        fixture.Replication.Current.Workers[2].IsInMaintenance.Should().BeFalse();
        var asked = await fixture.RunAsync("can-stop", "2");
        asked.ExitCode.Should().Be(0);
        asked.Output.Should().ContainAll("worker 1, now in maintenance", "may stop once that maintenance has ended");

        await fixture.RunAsync("worker", "maintenance", "1", "0", "--wait");
        var vectorIds = fixture.Docs.Write(40);
        for (var i = 0; i < vectorIds.Length; i++)
        {
            fixture.Workers[i % 2 == 0 ? 0 : 2].LoseVector(vectorIds[i]);
        }

        // The scrub finds that workers 1 and 3 lack vectors, so it exits with code 7.
        (await fixture.ScrubAsync()).Should().Be((7, "1:lacking 3:lacking"));
        await ShouldFailAsync(2, "it holds the last complete copy of shard 1");

        await fixture.RunAsync("worker", "disk-lost", "3", "--force", "--yes");
        await ShouldFailAsync(2, "2 shards would have no majority, such as shard 1");

        async Task ShouldFailAsync(ulong workerId, string reason)
        {
            var run = await StartMaintenanceAsync(fixture, workerId);
            run.ExitCode.Should().Be(7, run.ToString());
            run.Output.Should().StartWith($"do not stop worker {workerId}: {reason}");
        }
    }

    [Fact]
    public async Task Wait_AfterAnotherMaintenanceWasEnded_LeavesTheAnswerToTheFinalCheck()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("worker", "maintenance", "1", "10m");
        (await fixture.RunAsync("worker", "maintenance", "2", "10m")).ExitCode.Should().Be(0);
        await fixture.Workers[0].StopSilentlyAsync();
        await fixture.RunAsync("worker", "maintenance", "1", "0");

        var run = await StartMaintenanceAsync(fixture, 2);

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().Contain("another worker is in maintenance too. To end its maintenance, run");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_WhenCanStopSaysNo_RefusesWithoutWaitingAndChangesNothing()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("worker", "disk-lost", "3", "--force", "--yes");

        var run = await fixture.RunAsync("worker", "maintenance", "2", "2h", "--wait", "--route-ttl", "1h", "--wait-timeout", "10s");

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().Contain("Nothing was changed");
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Contain(2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_WhileAWorkerNamesNoLeader_NeitherEndsForItNorLetsAnotherStop()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Workers[0].SetIsolated(true);
        await fixture.Workers.SendHeartbeatsAsync();

        (await fixture.RunAsync("worker", "maintenance", "1", "0", "--wait", "--wait-timeout", "500ms")).ExitCode.Should().Be(8);
        (await StartMaintenanceAsync(fixture, 2)).ExitCode.Should().Be(7);

        fixture.Workers[0].SetIsolated(false);
        (await fixture.RunAsync("worker", "maintenance", "1", "0", "--wait")).ExitCode.Should().Be(0);
        (await StartMaintenanceAsync(fixture, 2)).ExitCode.Should().Be(0);
    }

    private static Task<CliRun> StartMaintenanceAsync(LiveWorkersFixture fixture, ulong workerId) =>
        fixture.RunAsync("worker", "maintenance", $"{workerId}", "10m", "--wait", "--route-ttl", "10ms");
}
