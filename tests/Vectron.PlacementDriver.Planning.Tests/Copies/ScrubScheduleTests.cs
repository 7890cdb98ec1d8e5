using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Planning.Tests.Copies;

/// <summary>Tests what a shard remembers of its scrubs, and when it is due for the next one.</summary>
public sealed class ScrubScheduleTests
{
    private const long DayMs = 86_400_000;

    private readonly TestCluster cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 3 });

    public ScrubScheduleTests()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.CreateCollection("docs");
        ReportIndexes(0, 0, 0);
    }

    [Fact]
    public void FindDue_TakesWrittenShardsFirst_AndTheRestDaily()
    {
        ReportIndexes(0, 10, 0);
        FindDue().Should().Equal(2, 1, 3);

        foreach (var id in (ulong[])[3, 2, 1])
        {
            cluster.UnixMs += 1_000;
            cluster.Apply(Scrub(id));
        }

        ReportIndexes(0, 60, 0);
        FindDue().Should().BeEmpty("a shard gets a pause between two visits");
        FindDue(afterMs: 10_000).Should().Equal(2);
        FindDue(afterMs: DayMs).Should().Equal(2, 3, 1);
        FindDue(afterMs: 3 * DayMs / 2).Should().Equal([3, 2, 1], "busy shards must not starve the quiet ones");
    }

    [Fact]
    public void FindDue_TakesDoubtsAndWaitingRemovalsFirst_ButOnlyOnceAheadOfWrittenShards()
    {
        ReportIndexes(10, 10, 10);
        cluster.SetReasons(3, CopyReason.Doubt, 2);
        FindDue().Should().Equal(3, 1, 2);

        cluster.Apply(Scrub(3, checkedIds: [1, 2]));
        FindDue(afterMs: 10_000).Should().Equal(1, 2, 3);

        Array.ForEach<ulong>([1, 2, 3], id => cluster.Apply(Scrub(id)));
        FindDue(afterMs: 10_000).Should().BeEmpty();
        cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));
        FindDue().Should().Equal(1, 2, 3);
    }

    [Fact]
    public void FindDue_RepeatsAVisitThatMissedAReplica_AndChecksARestartedWorker()
    {
        cluster.Apply(Scrub(1));
        cluster.Apply(Scrub(2, checkedIds: [1, 2]));
        cluster.Apply(Scrub(3));
        FindDue(afterMs: 10_000).Should().Equal(2);

        cluster.UnixMs += 10_000;
        cluster.Register(3);
        FindDue().Should().Equal(1, 2, 3);
    }

    [Fact]
    public void FindDue_WaitsForFiftyEntriesOrTenMinutes()
    {
        ReportIndexes(10, 10, 10);
        Array.ForEach<ulong>([1, 2, 3], id => cluster.Apply(Scrub(id)));

        ReportIndexes(10, 59, 60);

        FindDue(afterMs: 599_000).Should().Equal(3);
        FindDue(afterMs: 600_000).Should().Equal(2, 3);
    }

    [Fact]
    public void FindDue_OfWorkersThatReportNoIndex_WaitsTenMinutes()
    {
        Array.ForEach<ulong>([1, 2, 3], id => cluster.Apply(Scrub(id)));

        FindDue(afterMs: 599_000).Should().BeEmpty();
        FindDue(afterMs: 600_000).Should().Equal(1, 2, 3);
    }

    [Fact]
    public void FindDue_AfterAVisitThatMissedAReplica_DoesNotPutARenewedDoubtFirst()
    {
        ReportIndexes(10, 10, 10);
        cluster.Apply(Scrub(3, checkedIds: [1, 2]));
        cluster.SetShard(cluster.Shard(3) with { CopyRecords = [new(3, CopyReason.Doubt, cluster.Current.Revision)] });

        FindDue(afterMs: 10_000).Should().Equal(1, 2, 3);
    }

    [Fact]
    public void FindDue_WhileTheMissedWorkerIsAway_WaitsForItOrForTenMinutes()
    {
        ReportIndexes(60, 60, 60);
        cluster.MarkUnhealthy(3);
        Array.ForEach<ulong>([1, 2, 3], id => cluster.Apply(Scrub(id, checkedIds: [1, 2])));

        FindDue(afterMs: 599_000).Should().BeEmpty();
        FindDue(afterMs: 600_000).Should().Equal(1, 2, 3);
        ReportIndexes(60, 60, 60);
        FindDue(afterMs: 10_000).Should().Equal(1, 2, 3);
    }

    [Fact]
    public void FindDue_GivesSkippedShardsNoPlace() =>
        ScrubSchedule.FindDue(cluster.Current, cluster.UnixMs, limit: 1, skips: shard => shard.Id < 3)
            .Select(shard => shard.Id).Should().Equal(3);

    [Fact]
    public void EmptyResult_EndsVisitsAndWarnings_ButClearsNoReasonAndReleasesNoRemoval()
    {
        cluster.UnixMs += 2 * DayMs;
        ReportIndexes(10, 10, 10);
        cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));
        cluster.Apply(Scrub(1, differences: [new(1, 2, "a")]));
        cluster.SetReasons(2, CopyReason.Doubt, 1);
        cluster.SetReasons(3, CopyReason.Gap, 1);

        Array.ForEach<ulong>([1, 2, 3], id => cluster.Apply(ScrubEmpty(id)));

        FindDue(afterMs: DayMs - 1_000).Should().BeEmpty();
        cluster.Current.GetFinding("scrub-overdue")!.ShardIds.Should().Equal(3);
        cluster.Current.GetReplica(cluster.Shard(2), 1).Reason.Should().Be(CopyReason.Doubt);
        cluster.Current.Shards.Values.Should().NotContain(shard => SurplusRule.WasCompared(cluster.Current, shard));
        ReportIndexes(10, 11, 10);
        FindDue(afterMs: 10_000).Should().Equal(2);
    }

    [Theory]
    [InlineData(5, null)]
    [InlineData(6, true)]
    public void EmptyResult_IsStoredFromLevel6On(int format, bool? wasEmpty)
    {
        cluster.Apply(ScrubEmpty(1));
        using var bytes = new MemoryStream();

        SnapshotCodec.Write(cluster.Current, bytes, maxFeatureLevel: format);

        SnapshotCodec.Read(new MemoryStream(bytes.ToArray())).Shards[1].Scrub!.WasEmpty.Should().Be(wasEmpty);
    }

    [Fact]
    public void FindDue_SkipsShardsWithOneCopy()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("replication_factor", 1)]));
        cluster.CreateCollection("single");
        cluster.ReportLeaders();

        FindDue().Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void Overdue_IsReportedAfterTwoDays_OnlyForWrittenShards_UntilAScrubIsClean()
    {
        ReportIndexes(10, 10, 0);
        cluster.UnixMs += DayMs;
        cluster.Apply(Scrub(2));
        cluster.Current.GetFinding("scrub-overdue").Should().BeNull();

        cluster.UnixMs += DayMs;
        ReportIndexes(10, 10, 0);
        cluster.Current.GetFinding("scrub-overdue")!.ShardIds.Should().Equal(1);
        HealthReport.Of(cluster.Current).LongestUnscrubbedMs.Should().Be(2 * DayMs);

        cluster.Apply(new RecordScrub([Scrub(1).Shards[0] with { Result = null }]));
        cluster.Apply(Scrub(1, checkedIds: [1, 2]));
        cluster.Apply(Scrub(1, differences: [new(1, 2, "a")]));
        cluster.Current.GetFindingsText("scrub-overdue").Should().Contain("their scrubs found a problem");

        cluster.Apply(Scrub(1));
        cluster.Current.GetFinding("scrub-overdue").Should().BeNull();
        HealthReport.Of(cluster.Current).LongestUnscrubbedMs.Should().Be(DayMs);
    }

    [Fact]
    public void Difference_EndsOnlyWithAScrubThatKnewOfItAndReadBothReplicas()
    {
        var concurrentScrub = Scrub(1);
        cluster.Apply(Scrub(1, differences: [new(1, 2, "a")]));

        cluster.Apply(concurrentScrub);
        cluster.Apply(Scrub(1, checkedIds: [1, 3]));
        cluster.Shard(1).Scrub!.Lacks(1, 2).Should().BeTrue();
        cluster.Shard(1).Scrub!.CleanUnixMs.Should().Be(0);

        cluster.Apply(Scrub(1));
        cluster.Shard(1).Scrub!.Differences.Should().BeNull();
    }

    [Fact]
    public void Records_SurviveASnapshot()
    {
        cluster.Apply(Scrub(1));
        cluster.Apply(Scrub(2, differences: [new(1, 2, "a"), new(2, 1)]));
        cluster.Apply(Scrub(3, checkedIds: [1]));

        SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(cluster.Current))).Should().BeEquivalentTo(cluster.Current);
    }

    private RecordScrub Scrub(ulong shardId, ImmutableArray<ulong>? checkedIds = null, ImmutableArray<CopyDifference>? differences = null)
    {
        var shard = cluster.Shard(shardId);
        var result = new ScrubResult(cluster.Current.Revision, ScrubSchedule.GetAppliedIndex(cluster.Current, shard), [], differences ?? []);
        return new RecordScrub([new ScrubbedShard(shardId, shard.Epoch, checkedIds ?? shard.Replicas, [], result)]);
    }

    private RecordScrub ScrubEmpty(ulong shardId)
    {
        var visit = Scrub(shardId, checkedIds: []).Shards[0];
        return new RecordScrub([visit with { Result = visit.Result! with { IsEmpty = true } }]);
    }

    private IEnumerable<ulong> FindDue(long afterMs = 0) => ScrubSchedule.FindDue(cluster.Current, cluster.UnixMs + afterMs, limit: 10).Select(shard => shard.Id);

    private void ReportIndexes(params ulong[] indexes)
    {
        for (var workerId = 1UL; workerId <= 3; workerId++)
        {
            cluster.Apply(TestCluster.Heartbeat(workerId) with
            {
                RunningShards = [1, 2, 3],
                Leaders = [new(1, 1), new(2, 1), new(3, 1)],
                Progress = [.. indexes.Select((index, i) => new ShardProgressReport((ulong)i + 1, index, 1))],
            });
        }
    }
}
