using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Replication.Tests;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class HungReplicaWatchTests
{
    private static readonly TimeSpan DetectionTime = TimeSpan.FromMinutes(6);

    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private readonly InMemoryReplica replica;
    private readonly HungReplicaWatch watch;

    public HungReplicaWatchTests()
    {
        replica = new InMemoryReplica(time);
        watch = new HungReplicaWatch(replica, time);
        replica.Carry(new UpdateSettings([new SettingValue("shards_per_collection", 2)]));
        for (var id = 1; id <= 3; id++)
        {
            replica.Carry(new RegisterWorker($"w{id}:1", $"w{id}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "")).IsAccepted.Should().BeTrue();
            replica.Carry(Heartbeat((ulong)id));
        }

        replica.Carry(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Next_LeaderStopsReportingOneShard_MarksThatReplicaHungUntilItReports()
    {
        RunFor(DetectionTime, reported: [1]);
        var hungShards = replica.Current.Workers[1].HungShards;
        RunFor(DetectionTime, reported: [1, 2]);

        hungShards.Should().Equal(2UL);
        replica.Current.Workers[1].HungShards.Should().BeNull();
    }

    [Fact]
    public void Next_WorkersNeverReportMembers_FindsNothing()
    {
        RunFor(DetectionTime, reported: []);

        replica.Current.Workers[1].HungShards.Should().BeNull("these workers do not support membership reports");
    }

    [Fact]
    public void Next_ReplicaStallsWhileOthersAdvance_MarksItHung()
    {
        RunFor(DetectionTime, reported: [1, 2], stalled: 3);

        replica.Current.Workers[3].HungShards.Should().Equal(1UL);
        replica.Current.Workers[2].HungShards.Should().BeNull();
    }

    private static RecordHeartbeat Heartbeat(ulong worker) => new(worker, WorkerLoad.None, [], [], [], []);

    // Advances the clock while all workers send heartbeats. Worker 1 leads both shards.
    private void RunFor(TimeSpan duration, ulong[] reported, ulong stalled = 0)
    {
        for (var second = 0; second < duration.TotalSeconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (second % 5 == 0)
            {
                foreach (var id in replica.Current.Workers.Keys)
                {
                    replica.Carry(Heartbeat(id) with
                    {
                        RunningShards = [1, 2],
                        Leaders = [new ShardLeaderReport(1, 1), new ShardLeaderReport(2, 1)],
                        Memberships = id == 1 && second % 15 == 0
                            ? [.. reported.Select(shard => new ShardMembershipReport(shard, 3, [1, 2, 3]))]
                            : [],
                        Progress = [new ShardProgressReport(1, id == stalled ? 500 : 1000 + (ulong)second, 1)],
                    });
                }
            }

            if (watch.Next() is { } finding)
            {
                replica.Carry(finding).IsAccepted.Should().BeTrue();
            }
        }
    }
}
