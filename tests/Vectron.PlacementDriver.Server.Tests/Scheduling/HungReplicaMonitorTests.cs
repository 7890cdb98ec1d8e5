using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class HungReplicaMonitorTests
{
    private static readonly TimeSpan DetectionTime = TimeSpan.FromMinutes(6);

    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private readonly InMemoryReplicationHost replication;
    private readonly HungReplicaMonitor monitor;

    public HungReplicaMonitorTests()
    {
        replication = new InMemoryReplicationHost(time);
        monitor = new HungReplicaMonitor(replication, time);
        replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 2)]));
        for (var id = 1; id <= 3; id++)
        {
            replication.Apply(new RegisterWorker($"w{id}:1", $"w{id}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "")).IsAccepted.Should().BeTrue();
            replication.Apply(CreateHeartbeat((ulong)id));
        }

        replication.Apply(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void GetNextCommand_LeaderOmitsMembershipOfOneShard_MarksTheReplicaHungUntilReportsResume()
    {
        RunFor(DetectionTime, reportedShardIds: [1]);
        var hungShards = replication.Current.Workers[1].HungShards;
        RunFor(DetectionTime, reportedShardIds: [1, 2]);

        hungShards.Should().Equal(2UL);
        replication.Current.Workers[1].HungShards.Should().BeNull();
    }

    [Fact]
    public void GetNextCommand_WorkersNeverReportMembership_MarksNoReplicaHung()
    {
        RunFor(DetectionTime, reportedShardIds: []);

        replication.Current.Workers[1].HungShards.Should().BeNull("these workers do not support membership reports");
    }

    [Fact]
    public void GetNextCommand_ReplicaStallsWhileOthersAdvance_MarksTheReplicaHung()
    {
        RunFor(DetectionTime, reportedShardIds: [1, 2], stalledWorkerId: 3);

        replication.Current.Workers[3].HungShards.Should().Equal(1UL);
        replication.Current.Workers[2].HungShards.Should().BeNull();
    }

    [Fact]
    public void GetNextCommand_LeaderHasSteppedDown_MarksNoReplicaHung()
    {
        RunFor(DetectionTime, reportedShardIds: [1, 2]);

        RunFor(DetectionTime, reportedShardIds: [], leaderId: 0);

        replication.Current.Workers[1].HungShards.Should().BeNull();
    }

    [Fact]
    public void GetNextCommand_OnlyTheFollowersNameTheLeader_MarksItHung()
    {
        RunFor(DetectionTime, reportedShardIds: [1, 2]);

        RunFor(DetectionTime, reportedShardIds: [], leaderlessWorkerId: 1);

        replication.Current.Workers[1].HungShards.Should().Equal(1UL, 2UL);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void GetNextCommand_OtherWorkersStop_DoesNotMarkTheSurvivor(ulong survivorId)
    {
        RunFor(TimeSpan.FromSeconds(70), reportedShardIds: [1, 2], stalledWorkerId: 3);

        StopAllWorkersExcept(survivorId);
        RunFor(DetectionTime, reportedShardIds: [], stalledWorkerId: 3);

        replication.Current.Workers[survivorId].HungShards.Should().BeNull();
    }

    [Fact]
    public void GetNextCommand_OtherWorkersStopAfterAHang_KeepsTheMark()
    {
        RunFor(DetectionTime, reportedShardIds: [1, 2], stalledWorkerId: 3);

        StopAllWorkersExcept(3);
        RunFor(DetectionTime, reportedShardIds: [], stalledWorkerId: 3);

        replication.Current.Workers[3].HungShards.Should().Equal(1UL);
    }

    private void StopAllWorkersExcept(ulong survivorId)
    {
        foreach (var worker in replication.Current.Workers.Values.Where(worker => worker.Id != survivorId))
        {
            var state = replication.Current;
            var workers = state.Workers.SetItem(worker.Id, worker with { Healthy = false });
            replication.Restore(state with { Workers = workers });
        }
    }

    private static RecordHeartbeat CreateHeartbeat(ulong workerId) => new(workerId, WorkerLoad.None, [], [], [], []);

    // Advances the clock while the healthy workers send heartbeats. Only worker 1 reports members.
    private void RunFor(
        TimeSpan duration,
        ulong[] reportedShardIds,
        ulong stalledWorkerId = 0,
        ulong leaderId = 1,
        ulong leaderlessWorkerId = 0)
    {
        for (var second = 0; second < duration.TotalSeconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (second % 5 == 0)
            {
                var workers = replication.Current.Workers;
                foreach (var id in workers.Keys.Where(id => workers[id].Healthy))
                {
                    replication.Apply(CreateHeartbeat(id) with
                    {
                        RunningShards = [1, 2],
                        Leaders = id == leaderlessWorkerId
                            ? []
                            : [new ShardLeaderReport(1, leaderId), new ShardLeaderReport(2, leaderId)],
                        Memberships = id == 1 && second % 15 == 0
                            ? [.. reportedShardIds.Select(shard => new ShardMembershipReport(shard, 3, [1, 2, 3]))]
                            : [],
                        Progress = [new ShardProgressReport(1, id == stalledWorkerId ? 500 : 1000 + (ulong)second, 1)],
                    });
                }
            }

            if (replication.BufferedHeartbeats.BuildDueCommand(replication.Current, replication.NowUnixMs) is { } beats)
            {
                replication.Apply(beats);
            }

            if (monitor.GetNextCommand() is { } command)
            {
                replication.Apply(command).IsAccepted.Should().BeTrue();
            }
        }
    }
}
