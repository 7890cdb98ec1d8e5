using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Cli.Tests.Waits;

/// <summary>Some commands with <c>--wait</c> wait before their change, instead of being refused.</summary>
public sealed class ObstacleWaitTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task FreezeLeave_WaitsForTheLeadersReports_AndNeverForces()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Workers.All.ToList().ForEach(worker => worker.SetIsolated(true));
        await fixture.Workers.SendHeartbeatsAsync();
        await fixture.RunAsync("freeze", "declare");

        var unconfirmed = await fixture.RunAsync("freeze", "leave", "--wait");
        var timedOut = await fixture.RunAsync("freeze", "leave", "--wait", "--wait-timeout", "1ms", "--yes");

        (unconfirmed.ExitCode, timedOut.ExitCode).Should().Be((9, 8));
        timedOut.Output.Should().Contain("nothing was changed").And.Contain("have not reported");
        fixture.Replication.Current.Freeze.Should().NotBeNull();

        var (run, isWaiting) = Start(fixture, "freeze leave --wait --yes");
        await isWaiting;
        fixture.Workers.All.ToList().ForEach(worker => worker.SetIsolated(false));

        (await run).Output.Should().Be("the cluster is no longer frozen\n");
        fixture.Replication.Current.Freeze.Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task MovesStart_WaitsForTheLeadersFirstReport()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots);
        await fixture.RunAsync("scheduling", "pause", "all");
        var replicas = fixture.Workers.All.ToArray();
        await Task.WhenAll(replicas.Select(worker => worker.StopSilentlyAsync()));
        await fixture.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "new", Dimension = 4 });
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);
        var shardId = fixture.Replication.Current.Shards.Keys.Max();
        var line = $"moves start {shardId} --from 1 --to 4 --yes";

        var refused = await fixture.RunAsync(line.Split(' '));
        var (run, isWaiting) = Start(fixture, $"{line} --wait --wait-timeout 10s");
        await isWaiting;
        foreach (var worker in replicas)
        {
            await worker.StartAsync();
        }

        refused.ExitCode.Should().Be(5);
        (await run).Hints.Should().Contain("has never had a leader");
        (await run).Output.Should().Contain("from worker 1 to worker 4", (await run).ToString());
    }

    private static (Task<CliRun> Run, Task IsWaiting) Start(LiveWorkersFixture fixture, string line)
    {
        var isWaiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var run = InProcessCli.CaptureAsync(
            () => CommandTree.RunAsync([.. line.Split(' '), "--address", fixture.Address, "--timeout", "1m"]),
            onHint: _ => isWaiting.TrySetResult());
        return (run, Task.WhenAny(isWaiting.Task, run));
    }
}
