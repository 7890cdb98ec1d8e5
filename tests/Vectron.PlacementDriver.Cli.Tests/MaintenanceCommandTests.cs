namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary><c>worker maintenance --wait</c> tells a script when a worker may stop.</summary>
public sealed class MaintenanceCommandTests
{
    [Fact]
    public async Task Wait_EndsWhenTheWorkerLeavesTheRoutesAndAgainWhenItIsBack()
    {
        await using var scene = await LiveScene.StartAsync();
        foreach (var worker in scene.Workers.All.Take(2))
        {
            var startRun = await StartMaintenanceAsync(scene, worker.Id);
            startRun.Output.Should().StartWith($"worker {worker.Id} may stop", startRun.ToString());
            await worker.StopAsync();

            var earlyEndRun = await scene.RunAsync("worker", "maintenance", $"{worker.Id}", "0", "--wait", "--wait-timeout", "100ms");
            earlyEndRun.ExitCode.Should().Be(8);
            (await scene.RoutedWorkerIdsAsync()).Should().NotContain(worker.Id, "the worker is still stopped, although its maintenance has ended");

            await worker.StartAsync();
            (await scene.RunAsync("worker", "maintenance", $"{worker.Id}", "0", "--wait")).ExitCode.Should().Be(0);
        }
    }

    [Fact]
    public async Task Wait_WhenTheWorkerMustNotStop_FailsWithTheReason()
    {
        await using var scene = await LiveScene.StartAsync();
        (await scene.RunAsync("worker", "maintenance", "1", "35s", "--wait")).Errors.Should().Contain("leaves no time for a restart");

        await scene.RunAsync("worker", "maintenance", "1", "10m");
        await ShouldFailAsync(2, "2 shards would lose their majority, because another of their workers is in maintenance too");

        await scene.RunAsync("worker", "maintenance", "1", "0", "--wait");
        var ids = scene.Docs.Write(40);
        for (var i = 0; i < ids.Length; i++)
        {
            scene.Workers[i % 2 == 0 ? 0 : 2].Lose(ids[i]);
        }

        (await scene.ScrubAsync()).Should().Be((7, "1:lacking 3:lacking"));
        await ShouldFailAsync(2, "it is still in the routes of 2 shards");

        await scene.RunAsync("worker", "disk-lost", "3", "--yes");
        await ShouldFailAsync(2, "2 shards would lose their majority, such as shard 1");

        async Task ShouldFailAsync(ulong worker, string reason)
        {
            var run = await StartMaintenanceAsync(scene, worker);
            run.ExitCode.Should().Be(7, run.ToString());
            run.Output.Should().StartWith($"do not stop worker {worker}: {reason}");
        }
    }

    private static Task<CliRun> StartMaintenanceAsync(LiveScene scene, ulong worker) =>
        scene.RunAsync("worker", "maintenance", $"{worker}", "10m", "--wait", "--route-ttl", "10ms");
}
