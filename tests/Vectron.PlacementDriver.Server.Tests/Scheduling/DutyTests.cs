using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Peers;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Tests;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class DutyTests
{
    private static readonly string Incarnation = new('a', 32);

    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private readonly InMemoryReplica replica;

    public DutyTests() => replica = new InMemoryReplica(time);

    [Fact]
    public void ClusterInitialization_OnTheLeaderOfANewCluster_InitializesTheCluster()
    {
        var initialization = new ClusterInitialization(replica, SettingsReading.Read("-cluster-id 7 -max-workers 5").Options);

        var first = initialization.Next().Should().BeOfType<InitializeCluster>().Which;
        replica.Carry(first);

        first.Identity.Number.Should().Be(7);
        first.Identity.Uid.Should().MatchRegex("^[0-9a-f]{32}$");
        first.Settings.MaxWorkers.Should().Be(5);
        replica.Current.Identity.Should().Be(first.Identity);
        initialization.Next().Should().BeNull("a cluster is initialized only once");
    }

    [Fact]
    public void ClusterInitialization_OnAFollower_DoesNothing()
    {
        replica.Become(status => status with { Role = ReplicaRole.Follower });

        new ClusterInitialization(replica, SettingsReading.Read().Options).Next().Should().BeNull();
    }

    [Fact]
    public void PeerAnnouncement_RegistersTheNodeUntilItsEntryIsUpToDate()
    {
        var options = SettingsReading.Read().Options;
        var announcement = new PeerAnnouncement(replica, options, new NodeIncarnation(Incarnation));
        announcement.Next().Should().BeNull("the cluster is not initialized yet");
        replica.Carry(new ClusterInitialization(replica, options).Next()!);

        var first = announcement.Next().Should().BeOfType<RegisterPeer>().Which;
        replica.Carry(first).IsAccepted.Should().BeTrue();

        (first.NodeId, first.GrpcAddress, first.RaftAddress).Should().Be((1, "localhost:6001", "localhost:7001"));
        announcement.Next().Should().BeNull();
        new PeerAnnouncement(replica, SettingsReading.Read("-advertise-grpc-addr pd1:6001").Options, new NodeIncarnation(Incarnation))
            .Next().Should().BeOfType<RegisterPeer>().Which.GrpcAddress.Should().Be("pd1:6001");
    }

    [Fact]
    public void HeartbeatWriter_WithMoreWorkersThanFitIntoOneEntry_WritesTheRestAtOnce()
    {
        const int Workers = 9_000;
        replica.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest, Settings = new ClusterSettings { MaxWorkers = Workers } });
        var heartbeats = new List<RecordHeartbeat>();
        for (var id = 1; id <= Workers; id++)
        {
            replica.Carry(new RegisterWorker($"w:{id}", $"r:{id}", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
            heartbeats.Add(new RecordHeartbeat((ulong)id, WorkerLoad.None, [], [], [], []));
        }

        heartbeats.ForEach(heartbeat => replica.Carry(heartbeat));
        time.Advance(TimeSpan.FromSeconds(10));
        heartbeats.ForEach(heartbeat => replica.Carry(heartbeat));
        var writer = new HeartbeatWriter(replica, time);

        var written = 0;
        while (writer.Next() is RecordSteadyBeats batch)
        {
            written += batch.WorkerIds.Length;
            replica.Carry(batch);
        }

        written.Should().Be(Workers);
    }

    [Fact]
    public void LivenessWatch_FindsAWorkerThatWasSilentForTheTimeout()
    {
        var watch = WatchWithOneWorker();

        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(29)).Should().BeNull();
        var command = AdvanceUntilCommand(watch, TimeSpan.FromSeconds(2));

        replica.Carry(command!).IsAccepted.Should().BeTrue();
        replica.Current.Workers[1].Healthy.Should().BeFalse();
        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(5)).Should().BeNull("the worker is already marked unhealthy");
    }

    [Fact]
    public void LivenessWatch_MarksAWorkerDownOnlyAfterTheFullTimeout()
    {
        var watch = WatchWithOneWorker();
        replica.Carry(AdvanceUntilCommand(watch, TimeSpan.FromSeconds(31))!);
        replica.Become(status => status with { Term = 2 });

        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(599)).Should().BeNull("silence during earlier terms does not count");
        replica.Carry(AdvanceUntilCommand(watch, TimeSpan.FromSeconds(3))!);

        replica.Current.Workers[1].IsDown.Should().BeTrue();
        var forgetCommand = AdvanceUntilCommand(watch, TimeSpan.FromHours(24));
        replica.Carry(forgetCommand!);
        replica.Current.AbsentWorkers.Should().ContainKey(1);
    }

    [Fact]
    public void LivenessWatch_SilentWorkersDoNotHideSilentRerankers()
    {
        var watch = WatchWithOneWorker();
        replica.Carry(new RegisterReranker("r:1", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")));

        var found = new List<Command?> { AdvanceUntilCommand(watch, TimeSpan.FromSeconds(31)), AdvanceUntilCommand(watch, TimeSpan.FromSeconds(1)) };

        found.Should().ContainSingle(command => command is MarkWorkersUnhealthy)
            .And.ContainSingle(command => command is MarkRerankersSilent, "workers and rerankers are checked in turn");
    }

    [Fact]
    public void LivenessWatch_InANewTerm_RestartsTheTimeout()
    {
        var watch = WatchWithOneWorker();
        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(25));

        replica.Become(status => status with { Term = 2 });

        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(29)).Should().BeNull();
        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(2)).Should().BeOfType<MarkWorkersUnhealthy>();
    }

    [Fact]
    public void LivenessWatch_AfterAProcessPause_RestartsTheTimeout()
    {
        var watch = WatchWithOneWorker();
        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(5));

        time.Advance(TimeSpan.FromMinutes(10));

        watch.Next().Should().BeNull("no heartbeat could arrive while the process was paused");
        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(31)).Should().BeOfType<MarkWorkersUnhealthy>();
    }

    [Fact]
    public void LivenessWatch_AfterAWallClockJump_RestartsTheTimeout()
    {
        var watch = WatchWithOneWorker();
        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(5));

        time.SetWall(TimeSpan.FromHours(1));

        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(29)).Should().BeNull();
    }

    [Fact]
    public void LivenessWatch_AfterAWallClockThatWasAheadIsSetBack_StillFindsSilentWorkers()
    {
        time.SetWall(TimeSpan.FromHours(1));
        var watch = WatchWithOneWorker();

        time.SetWall(TimeSpan.FromHours(-1));

        AdvanceUntilCommand(watch, TimeSpan.FromSeconds(29)).Should().BeNull();
        var found = AdvanceUntilCommand(watch, TimeSpan.FromSeconds(6));
        found.Should().BeOfType<MarkWorkersUnhealthy>();
        replica.Carry(found!);
        replica.Current.Workers[1].Healthy.Should().BeFalse();
    }

    [Fact]
    public void LivenessWatch_OnAFollower_DoesNothing()
    {
        var watch = WatchWithOneWorker();
        replica.Become(status => status with { Role = ReplicaRole.Follower });

        AdvanceUntilCommand(watch, TimeSpan.FromMinutes(2)).Should().BeNull();
    }

    private LivenessWatch WatchWithOneWorker()
    {
        replica.Carry(new RegisterWorker(
            "a:1", "a:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
        replica.Carry(new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []));
        replica.Current.Workers[1].Healthy.Should().BeTrue();
        var watch = new LivenessWatch(replica, time);
        watch.Next().Should().BeNull();
        return watch;
    }

    // Polls the watch once per simulated second, and returns its first command.
    private Command? AdvanceUntilCommand(LivenessWatch watch, TimeSpan duration)
    {
        for (var second = 0; second < duration.TotalSeconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (watch.Next() is { } command)
            {
                return command;
            }
        }

        return null;
    }
}
