using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Server.Tests.Histories;

/// <summary>The leader records each change of an outage once, and the record stays small.</summary>
public sealed class OutageTests
{
    [Fact]
    public void EachStageOfAnOutage_GetsOneEntry()
    {
        var cluster = TestCluster.WithOneShard(workerCount: 5);
        cluster.ReportLeaders();

        Fail(cluster, 1, 2);
        Fail(cluster, 3);
        Fail(cluster, 4);
        Fail(cluster, 5);
        cluster.Apply(TestCluster.Heartbeat(5) with { RunningShards = [1] });
        Record(cluster);
        cluster.ReportLeaders();
        Record(cluster);

        Describe(cluster.Current).Should().Equal(
            "writes to collection 'docs' fail: shards lost their majority with workers 1, 2 and 3; "
                + "the outage began 1 min 0 s earlier",
            "the outage of collection 'docs' has spread, and now involves workers 1, 2, 3 and 4",
            "reads and writes of collection 'docs' fail: shards lost their last route with workers 1, 2, 3, 4 and 5; "
                + "the outage began 2 min 0 s earlier",
            "reads of collection 'docs' work again, but writes still fail; "
                + "the outage involves workers 1, 2, 3, 4 and 5",
            "the outage of collection 'docs' ended after 2 min 0 s; it involved workers 1, 2, 3, 4 and 5");
        cluster.Current.OpenOutages.Should().BeEmpty();
    }

    [Fact]
    public void TimeRange_WithinAnOutage_FindsIt_WhileItIsOpenAndAfterItsEnd()
    {
        var cluster = TestCluster.WithOneShard();
        Fail(cluster, 1, 2);
        var sinceUnixMs = cluster.Current.OpenOutages["docs"].SinceUnixMs;
        HistoryQuery At(long ms) => new() { Subject = HistorySubject.Outage, SinceUnixMs = ms, UntilUnixMs = ms };
        At(sinceUnixMs + 1).Run(cluster.Current).Should().ContainSingle();

        Fail(cluster, 3);
        cluster.ReportLeaders();
        Record(cluster);

        At(sinceUnixMs + 1).Run(cluster.Current).Select(EventText.EndsOutage).Should().Equal(true);
        At(sinceUnixMs - 1).Run(cluster.Current).Should().BeEmpty();
        At(cluster.Current.ClockUnixMs + 1).Run(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Outage_BeginsWithTheLastHeartbeatThatHeldTheMajority_ButNotWithinTheOneBefore()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.UnixMs += 5_000;
        cluster.ReportLeaders();
        cluster.UnixMs += 5_000;
        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [1] });
        var lastHeartbeatUnixMs = cluster.UnixMs;

        Fail(cluster, 1, 2);
        cluster.Current.OpenOutages["docs"].SinceUnixMs.Should().Be(lastHeartbeatUnixMs);
        cluster.Apply(new RecordOutage(OutageChange.Ended, [new("docs", [])]));
        var endUnixMs = cluster.Current.ClockUnixMs;
        cluster.UnixMs += 5_000;
        Record(cluster);

        cluster.Current.OpenOutages["docs"].SinceUnixMs.Should().Be(endUnixMs);
    }

    [Fact]
    public void Outage_NamesTheZoneOfItsWorkers()
    {
        var cluster = new TestCluster();
        foreach (var (index, zone) in "aab".Index())
        {
            cluster.SendHeartbeat(cluster.Register(index + 1, $"{zone}").Id);
        }

        cluster.CreateCollection("docs");
        Fail(cluster, 1, 2);

        Describe(cluster.Current).Single().Should().Contain("with workers 1 and 2 in zone 'a'");
    }

    [Fact]
    public void EachFilter_FindsWhatOnlyTheMessageNames()
    {
        var cluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 4, TrustReplicas = 1 });
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        var shard = cluster.Shard(cluster.Worker(1).Shards.Max);
        var targetId = cluster.Current.Workers.Keys.Except(shard.Replicas).Single();
        cluster.Apply(new MoveReplica(shard.Id, 1, targetId)).Message.Should().BeEmpty();
        cluster.Apply(new MarkCopies(1, [.. cluster.Worker(1).Shards], VectorIds: null));
        Fail(cluster, [.. shard.Replicas.Take(2)]);
        IEnumerable<string> Find(HistoryQuery query) => query.Run(cluster.Current).Select(EventText.Of);

        Find(new() { ShardId = shard.Id }).Should().ContainMatch($"*created*; shard {shard.Id} began on workers *")
            .And.ContainMatch("a scrub found*").And.ContainMatch("writes to collection 'docs' fail*");
        Find(new() { WorkerId = targetId }).Should().ContainMatch("*from worker 1 to worker * begun*");
        Find(new() { Collection = "docs" }).Should().ContainMatch("a scrub found*");
        Find(new() { Collection = "DOC", IsPartOfName = true }).Should().Equal(Find(new() { Collection = "docs" }));
        Find(new() { ShardId = 99 }).Should().BeEmpty();
    }

    [Fact]
    public void Deletion_EndsAnOutage()
    {
        var cluster = TestCluster.WithOneShard();
        Fail(cluster, 1, 2);

        cluster.DeleteCollection("docs");
        Record(cluster);

        Describe(cluster.Current)[^1].Should().Contain("ended by deletion");
    }

    [Fact]
    public void NewLeader_RecordsItsElection_AndEndsTheOutagesThatAreOver()
    {
        var cluster = TestCluster.WithOneShard();
        Fail(cluster, 1, 2);
        cluster.ReportLeaders();
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(cluster.UnixMs + 7_000));
        var host = new InMemoryReplicationHost(time, nodeId: 2);
        host.Restore(Reload(cluster.Current, FeatureLevels.Newest) with { AppliedIndex = 0 });
        IScheduledTask[] tasks = [new LeaderAnnouncement(host), new OutageMonitor(host, time)];
        host.UpdateStatus(status => status with { Role = RaftRole.Follower, Term = 4 });
        tasks.Should().OnlyContain(task => task.GetNextCommand() == null);

        host.UpdateStatus(status => status with { Role = RaftRole.Leader, Term = 5 });
        foreach (var task in tasks)
        {
            host.Apply(task.GetNextCommand()!);
            task.OnProposalFailed();
            task.GetNextCommand().Should().BeNull("a proposal that only seemed to fail is not repeated");
        }

        MergedHistory.NewestFirst(host.Current).Take(2).Select(EventText.Of).Should().Equal(
            "the outage of collection 'docs' ended after 37 s; it involved workers 1 and 2",
            "node 2 became the driver's leader in term 5");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void FailureOf100000Shards_MakesFewEntries_AndOlderFailuresLoseTheirNames()
    {
        var cluster = TestCluster.WithWorkers(60, new ClusterSettings { ShardsPerCollection = 8 });
        for (var i = 0; i < 12_500; i++)
        {
            cluster.CreateCollection($"tenant-{i:00000}").IsAccepted.Should().BeTrue();
        }

        Fail(cluster, [.. cluster.Current.Workers.Keys]);
        Describe(cluster.Current).Should().HaveCountLessThan(10).And.NotContainMatch("*dropped*");
        cluster.Current.OpenOutages.Should().HaveCount(12_500);

        var all = cluster.Current.OpenOutages.Keys.Select(name => new AffectedCollection(name, []));
        cluster.Apply(new RecordOutage(OutageChange.Ended, [.. all]));
        Record(cluster);

        Describe(cluster.Current)[0].Should().EndWith("(the names were dropped to save memory)");
        Describe(cluster.Current)[^1].Should().Contain("'tenant-");
        cluster.Current.LastingHistory.EstimatedBytes.Should().BeLessThan(OutageNames.MaxBytes + 10_000);
    }

    [Fact]
    public void RecordOutage_BeyondItsLimits_IsRefused()
    {
        AffectedCollection[] tooMany = [.. Enumerable.Repeat(new AffectedCollection(new string('x', 255), []), 4_000)];

        new RecordOutage(OutageChange.Ended, [.. tooMany]).Validate().Should().Contain("at most 1048576");
        new RecordOutage(OutageChange.Spread, [new("a", [.. new ulong[33]])]).Validate().Should().Contain("32 workers");
        new RecordOutage(OutageChange.Ended, default).Validate().Should().NotBeNull();
        new RecordOutage((OutageChange)99, [new("a", [])]).Validate().Should().NotBeNull();
    }

    [Fact]
    public void BackupForLevel12_HasNothingThatItsReadersLack()
    {
        var cluster = TestCluster.WithOneShard();
        Fail(cluster, 1, 2);

        var older = Reload(cluster.Current, Level13.LastingHistory - 1);

        older.OpenOutages.Should().BeEmpty();
        older.LastingHistory.Count.Should().Be(0);
        older.History.Entries[^1].Subject.Should().Be(HistorySubject.Cluster);
        older.History.Entries[^1].Text.Should().Be(CodedMessage.FromText(
            "writes to 1 collection fail: shards lost their majority with 2 workers"));
    }

    private static PlacementSnapshot Reload(PlacementSnapshot state, int level) =>
        SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(state with { FeatureLevel = level })));

    private static void Fail(TestCluster cluster, params ulong[] workerIds)
    {
        cluster.MarkUnhealthy(workerIds);
        Record(cluster);
    }

    // A repeat must change nothing, and nothing may be left to record.
    private static void Record(TestCluster cluster)
    {
        foreach (var command in OutagePlanner.Plan(cluster.Current))
        {
            cluster.Apply(command).IsAccepted.Should().BeTrue();
            var revision = cluster.Current.Revision;
            cluster.Apply(command);
            cluster.Current.Revision.Should().Be(revision);
        }

        OutagePlanner.Plan(cluster.Current).Should().BeEmpty();
    }

    private static string[] Describe(PlacementSnapshot state) =>
        [.. new HistoryQuery { Subject = HistorySubject.Outage }.Run(state).Select(EventText.Of).Reverse()];
}
