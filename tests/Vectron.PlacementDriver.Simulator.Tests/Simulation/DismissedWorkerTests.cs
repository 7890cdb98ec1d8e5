using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Simulator.Simulation;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

/// <summary>An operator removes or retires a simulated worker during a run against the real server.</summary>
[Collection(RealTimeTestGroup.Name)]
public sealed class DismissedWorkerTests
{
    private readonly InMemoryReplicationHost replication = new(TimeProvider.System);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Run_EmptyWorkerIsRemovedOrRetired_ReportsNoBreachEvenAfterARestart(bool isRetired)
    {
        var report = await RunAsync(async run =>
        {
            var emptyId = replication.Current.Workers.Values.Single(worker => worker.Shards.IsEmpty).Id;
            Apply(isRetired ? new DeclareDiskLost(emptyId) : new RemoveWorker(emptyId));
            await Eventually.TrueAsync(() => run.Tally.RefusedHeartbeats > 0);

            await run.RestartWorkersAsync();
            await Eventually.TrueAsync(() => run.Tally.Restarted == 3);
            await WaitForHeartbeatsAsync(run);
        });

        report.Breaches.Should().BeEmpty();
        replication.Current.Workers.Count.Should().Be(3);
    }

    [Fact]
    public async Task Run_RunningWorkerWithAReplicaIsRetired_ReportsNoBreach()
    {
        var report = await RunAsync(async run =>
        {
            var shard = replication.Current.Shards.Values.Single();
            Apply(new DeclareDiskLost(shard.Replicas.First(id => id != shard.LeaderId)) { Force = true });

            // A new leader waits before it plans by itself. A heartbeat may outdate a plan before it is applied.
            await Eventually.TrueAsync(
                () => replication.Apply(new StartMoves(MovePlanner.Plan(replication.Current))).IsAccepted);
            await Eventually.TrueAsync(() => run.Tally.RemovedMembers > 0);
            await WaitForHeartbeatsAsync(run);
        });

        report.Breaches.Should().BeEmpty();
    }

    [Fact]
    public async Task Run_DriverLosesAWorker_ReportsABreach()
    {
        var report = await RunAsync(async run =>
        {
            var state = replication.Current;
            var emptyId = state.Workers.Values.Single(worker => worker.Shards.IsEmpty).Id;
            replication.Restore(state with { Workers = state.Workers.Remove(emptyId) });

            await Eventually.TrueAsync(() => run.Tally.RefusedHeartbeats > 0);
        });

        report.Breaches.Should().Contain(breach => breach.CheckName == "heartbeat-accepted");
    }

    private static Task WaitForHeartbeatsAsync(SimulationRun run)
    {
        var wantedCount = run.Counters.Heartbeats + 8;
        return Eventually.TrueAsync(() => run.Counters.Heartbeats >= wantedCount);
    }

    private void Apply(Command command) => replication.Apply(command).IsAccepted.Should().BeTrue();

    // Runs four workers and one shard, and acts once the shard's three replicas take part.
    private async Task<SimulationReport> RunAsync(Func<SimulationRun, Task> act)
    {
        await using var server = await RunningServer.StartAsync(replication, TimeProvider.System);
        await Eventually.TrueAsync(() => replication.Current.Identity is not null);
        Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1)]));
        var options = new SimulationOptions
        {
            Addresses = [server.Grpc.Authority],
            Workers = 4,
            HeartbeatInterval = TimeSpan.FromMilliseconds(50),
        };
        await using var run = new SimulationRun(options, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();
        var runTask = run.RunAsync(cancellation.Token);
        try
        {
            await Eventually.TrueAsync(() =>
                replication.Current.Shards.Values.Any(shard => shard.LeaderViews.Count(view => view != 0) == 3));
            await act(run);
        }
        finally
        {
            await cancellation.CancelAsync();
        }

        return await runTask;
    }
}
