using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

public sealed class SplitRefusalTests
{
    [Theory]
    [InlineData(1 << 30, true)]
    [InlineData(1 << 20, false)]
    public async Task Leader_SplitsALargeShard_OnlyWithEnoughMemory(long heapLimitBytes, bool splits)
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 1);
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(state.ClockUnixMs));
        var replication = new InMemoryReplicationHost(time) { HeapLimitBytes = heapLimitBytes };
        var settings = state.Settings with { SplitVectors = 1_000, GatewaysFanOut = 1 };
        replication.Restore(state with { Settings = settings });
        using var members = new MemberMonitor(replication, new ClientCertificateTracker(time), time);
        await members.StartAsync(CancellationToken.None);
        await members.FirstSurvey;
        using var growth = new GrowthGuard(replication, members);
        var scheduler = new MoveScheduler(replication, growth, time);
        _ = scheduler.GetNextCommand();
        foreach (var id in state.Workers.Keys)
        {
            replication.Apply(BusyFleet.CreateRegistration(id) with
            {
                Capabilities = [WorkerCapability.FullSnapshots, WorkerCapability.Split],
            });
        }

        for (var round = 0; round < 30; round++)
        {
            time.Advance(TimeSpan.FromSeconds(5));
            foreach (var id in state.Workers.Keys)
            {
                var heartbeat = BusyFleet.CreateHeartbeat(replication.Current, id);
                replication.Apply(heartbeat with { ShardLoads = [new ShardLoad(1, 5_000, 0)] });
            }
        }

        var shard = replication.Current.Shards[1];
        var clean = new ScrubResult(replication.Current.Revision, 1, [], []);
        replication.Apply(new RecordScrub([new ScrubbedShard(1, shard.Epoch, shard.Replicas, [], clean)]));

        (scheduler.GetNextCommand() is StartReshapes).Should().Be(splits);
    }
}
