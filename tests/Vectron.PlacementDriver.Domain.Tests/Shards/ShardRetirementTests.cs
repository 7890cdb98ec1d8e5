using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Tests.Shards;

public sealed class ShardRetirementTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    public ShardRetirementTests() => cluster.Beat(1, (1, 1));

    [Fact]
    public void Delete_Collection_KeepsItsShardsInListsAtARaisedEpoch()
    {
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.Delete("docs").IsAccepted.Should().BeTrue();

        cluster.Current.Collections.Should().BeEmpty();
        cluster.Shard(1).Retiring.Should().BeTrue();
        cluster.List(2)[0].GetProperty("shard_info").GetProperty("epoch").GetUInt64().Should().Be(2);
        cluster.List(2)[0].GetProperty("bootstrap").GetBoolean().Should().BeFalse();
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 1);
    }

    [Fact]
    public void Heartbeat_AllReplicasReportTheNewEpoch_ShardLeavesAllListsAtOnce()
    {
        cluster.Delete("docs");

        Progress(1, 2);
        Progress(2, 2);
        cluster.ListJson(1).Should().Contain("\"shard_id\":1,", "worker 3 has not reported the new epoch yet");
        Progress(3, 2);

        cluster.Current.Shards.Should().BeEmpty();
        cluster.Current.Workers.Values.Should().OnlyContain(worker =>
            worker.Shards.IsEmpty && worker.RetiringShards.IsEmpty);
    }

    [Fact]
    public void Heartbeat_ReleasesTheLastShards_ListKeepsOneShardUntilANewShardIsAssigned()
    {
        cluster.Create("other");
        cluster.Beat(1, (2, 1));
        cluster.Delete("docs");
        cluster.Delete("other");

        foreach (var worker in cluster.Current.Workers.Keys)
        {
            cluster.Do(TestCluster.Heartbeat(worker) with
            {
                RunningShards = [1, 2],
                Progress = [new ShardProgressReport(1, 0, 2), new ShardProgressReport(2, 0, 2)],
            });
        }

        cluster.Current.Shards.Should().BeEmpty();
        ShardsInList(1).Should().Equal([2UL], "a worker ignores an empty list and would keep both shards");
        cluster.Create("new");
        ShardsInList(1).Should().Equal(3UL);
    }

    [Fact]
    public void Heartbeat_ReleasesTheLastShardAndAMemberIsForgotten_ListStillHasEveryAddress()
    {
        cluster.Do(new DeclareDiskLost(3));
        cluster.Delete("docs");
        Progress(1, 2);
        Progress(2, 2);
        cluster.Do(new ForgetWorkers([new SilentWorker(3, cluster.Worker(3).LastHeartbeatUnixMs)]));

        cluster.Current.Workers.ContainsKey(3).Should().BeFalse();
        cluster.List(1)[0].GetProperty("initial_members").EnumerateObject().Select(member => member.Name).Should().Equal("1", "2", "3");
    }

    [Fact]
    public void Delete_LastShardAtTheFirstLevel_ListIsEmpty()
    {
        var level1Cluster = TestCluster.WithOneShard(featureLevel: FeatureLevels.First);
        level1Cluster.Silence(1, 2, 3);

        level1Cluster.Delete("docs");

        level1Cluster.ListJson(1).Should().Be("[]");
    }

    [Fact]
    public void Heartbeat_WithAnOldEpochOrFromANonMember_ReleasesNothing()
    {
        cluster.Register(4);
        cluster.Delete("docs");

        Progress(1, 1);
        Progress(1, 0);
        Progress(4, 2);

        cluster.Shard(1).ReleasedBy.Should().BeEmpty();
    }

    [Fact]
    public void UnhealthyReplica_DoesNotDelayTheRetirement()
    {
        cluster.Delete("docs");
        Progress(1, 2);
        Progress(2, 2);

        cluster.UnixMs += 1_000;
        Progress(1, 2);
        Progress(2, 2);
        cluster.Silence(3);

        cluster.Current.Shards.Should().BeEmpty();
    }

    [Fact]
    public void Heartbeat_WithoutTheShardLongAfterTheDeletion_ReleasesTheShard()
    {
        cluster.Delete("docs");
        cluster.UnixMs += 29_999;
        ReportRunning(1);
        cluster.Shard(1).ReleasedBy.Should().BeEmpty("the worker may not have started the shard yet");

        cluster.UnixMs += 1;
        ReportRunning(1, 1);
        cluster.Shard(1).ReleasedBy.Should().BeEmpty("the worker still runs the shard");
        ReportRunning(1);

        cluster.Shard(1).ReleasedBy.Should().Equal(1UL);
    }

    [Fact]
    public void Heartbeat_WithoutTheShardRightAfterARestart_ReleasesNothing()
    {
        cluster.Delete("docs");
        cluster.UnixMs += 60_000;
        cluster.Register(1);

        ReportRunning(1);

        cluster.Shard(1).ReleasedBy.Should().BeEmpty("the first heartbeat after a restart lists no shards");
    }

    [Fact]
    public void Delete_OneOfTwoCollections_LeavesTheOtherInTheLists()
    {
        cluster.Create("other");
        cluster.Delete("docs");

        Progress(1, 2);
        Progress(2, 2);
        Progress(3, 2);

        cluster.List(1).GetArrayLength().Should().Be(1);
        cluster.List(1)[0].GetProperty("shard_info").GetProperty("collection").GetString().Should().Be("other");
    }

    [Fact]
    public void Create_NameOfADeletedCollection_GetsNewShardIds()
    {
        cluster.Delete("docs");

        cluster.Create("docs").IsAccepted.Should().BeTrue();

        cluster.Current.Collections["docs"].Routes.ShardIds.Should().Equal(2);
        cluster.Shard(1).Retiring.Should().BeTrue();
        cluster.Shard(2).Retiring.Should().BeFalse();
        Progress(1, 2);
        Progress(2, 2);
        Progress(3, 2);
        cluster.Current.Shards.Keys.Should().Equal(2UL);
    }

    [Fact]
    public void Delete_WithoutALiveReplica_RemovesTheShardAtOnce()
    {
        cluster.Silence(1, 2, 3);

        cluster.Delete("docs");

        cluster.Current.Shards.Should().BeEmpty();
        cluster.Current.NextShardId.Should().Be(2);
    }

    private IEnumerable<ulong> ShardsInList(ulong worker) =>
        cluster.List(worker).EnumerateArray().Select(item => item.GetProperty("shard_info").GetProperty("shard_id").GetUInt64());

    private void Progress(ulong worker, ulong epoch) => cluster.Do(
        TestCluster.Heartbeat(worker) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 0, epoch)] });

    private void ReportRunning(ulong worker, params ulong[] shards) =>
        cluster.Do(TestCluster.Heartbeat(worker) with { RunningShards = [.. shards] });
}
