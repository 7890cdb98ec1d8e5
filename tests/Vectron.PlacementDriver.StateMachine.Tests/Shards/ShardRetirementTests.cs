using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Shards;

/// <summary>
/// Tests how the shards of a deleted collection are removed. A worker releases a shard by showing in a heartbeat that
/// it knows about the deletion or no longer runs the shard.
/// </summary>
public sealed class ShardRetirementTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    public ShardRetirementTests() => cluster.SendHeartbeat(1, (1, 1));

    [Fact]
    public void Delete_Collection_KeepsItsShardsAssignedAtAHigherEpoch()
    {
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.DeleteCollection("docs").IsAccepted.Should().BeTrue();

        cluster.Current.Collections.Should().BeEmpty();
        cluster.Shard(1).Retiring.Should().BeTrue();
        cluster.GetAssignments(2)[0].GetProperty("shard_info").GetProperty("epoch").GetUInt64().Should().Be(2);
        cluster.GetAssignments(2)[0].GetProperty("bootstrap").GetBoolean().Should().BeFalse();
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 1);
    }

    [Fact]
    public void Heartbeat_AllReplicasReportTheNewEpoch_UnassignsTheShardFromAllWorkersAtOnce()
    {
        cluster.DeleteCollection("docs");

        ReportShardEpoch(1, 2);
        ReportShardEpoch(2, 2);
        cluster.GetAssignmentsJson(1).Should().Contain("\"shard_id\":1,", "worker 3 has not reported the new epoch yet");
        ReportShardEpoch(3, 2);

        cluster.Current.Shards.Should().BeEmpty();
        cluster.Current.Workers.Values.Should().OnlyContain(worker =>
            worker.Shards.IsEmpty && worker.RetiringShards.IsEmpty);
    }

    [Fact]
    public void AssignmentList_AllShardsAreReleased_KeepsOneShardUntilANewShardIsAssigned()
    {
        cluster.CreateCollection("other");
        cluster.SendHeartbeat(1, (2, 1));
        cluster.DeleteCollection("docs");
        cluster.DeleteCollection("other");

        foreach (var worker in cluster.Current.Workers.Keys)
        {
            cluster.Apply(TestCluster.Heartbeat(worker) with
            {
                RunningShards = [1, 2],
                Progress = [new ShardProgressReport(1, 0, 2), new ShardProgressReport(2, 0, 2)],
            });
        }

        cluster.Current.Shards.Should().BeEmpty();
        GetAssignedShardIds(1).Should().Equal([2UL], "a worker would ignore an empty assignment list and keep running both shards");
        cluster.CreateCollection("new");
        GetAssignedShardIds(1).Should().Equal(3UL);
    }

    [Fact]
    public void AssignmentList_LastShardIsReleasedAndAMemberIsForgotten_StillHasEveryInitialMember()
    {
        cluster.Apply(new DeclareDiskLost(3) { Force = true });
        cluster.DeleteCollection("docs");
        ReportShardEpoch(1, 2);
        ReportShardEpoch(2, 2);
        cluster.Apply(new ForgetWorkers([new SilentWorker(3, cluster.Worker(3).LastHeartbeatUnixMs)]));

        cluster.Current.Workers.ContainsKey(3).Should().BeFalse();
        cluster.GetAssignments(1)[0].GetProperty("initial_members").EnumerateObject().Select(member => member.Name).Should().Equal("1", "2", "3");
    }

    [Fact]
    public void Delete_LastShardAtFeatureLevel1_EmptiesTheAssignmentList()
    {
        var level1Cluster = TestCluster.WithOneShard(featureLevel: FeatureLevels.First);
        level1Cluster.MarkUnhealthy(1, 2, 3);

        level1Cluster.DeleteCollection("docs");

        level1Cluster.GetAssignmentsJson(1).Should().Be("[]");
    }

    [Fact]
    public void Heartbeat_WithAnOldEpochOrFromANonMember_ReleasesNothing()
    {
        cluster.Register(4);
        cluster.DeleteCollection("docs");

        ReportShardEpoch(1, 1);
        ReportShardEpoch(1, 0);
        ReportShardEpoch(4, 2);

        cluster.Shard(1).ReleasedBy.Should().BeEmpty();
    }

    [Fact]
    public void UnhealthyReplica_DoesNotDelayTheRetirement()
    {
        cluster.DeleteCollection("docs");
        ReportShardEpoch(1, 2);
        ReportShardEpoch(2, 2);

        cluster.UnixMs += 1_000;
        ReportShardEpoch(1, 2);
        ReportShardEpoch(2, 2);
        cluster.MarkUnhealthy(3);

        cluster.Current.Shards.Should().BeEmpty();
    }

    [Fact]
    public void Heartbeat_LongAfterTheDeletion_ReleasesAShardThatItDoesNotList()
    {
        cluster.DeleteCollection("docs");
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
    public void Heartbeat_RightAfterARestart_ReleasesNothingEvenIfItListsNoShards()
    {
        cluster.DeleteCollection("docs");
        cluster.UnixMs += 60_000;
        cluster.Register(1);

        ReportRunning(1);

        cluster.Shard(1).ReleasedBy.Should().BeEmpty("the first heartbeat after a restart lists no shards");
    }

    [Fact]
    public void Delete_OneOfTwoCollections_KeepsTheOtherCollectionAssigned()
    {
        cluster.CreateCollection("other");
        cluster.DeleteCollection("docs");

        ReportShardEpoch(1, 2);
        ReportShardEpoch(2, 2);
        ReportShardEpoch(3, 2);

        cluster.GetAssignments(1).GetArrayLength().Should().Be(1);
        cluster.GetAssignments(1)[0].GetProperty("shard_info").GetProperty("collection").GetString().Should().Be("other");
    }

    [Fact]
    public void Create_NameOfADeletedCollection_GetsNewShardIds()
    {
        cluster.DeleteCollection("docs");

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();

        cluster.Current.Collections["docs"].Routes.ShardIds.Should().Equal(2);
        cluster.Shard(1).Retiring.Should().BeTrue();
        cluster.Shard(2).Retiring.Should().BeFalse();
        ReportShardEpoch(1, 2);
        ReportShardEpoch(2, 2);
        ReportShardEpoch(3, 2);
        cluster.Current.Shards.Keys.Should().Equal(2UL);
    }

    [Fact]
    public void Delete_WithoutALiveReplica_RemovesTheShardAtOnce()
    {
        cluster.MarkUnhealthy(1, 2, 3);

        cluster.DeleteCollection("docs");

        cluster.Current.Shards.Should().BeEmpty();
        cluster.Current.NextShardId.Should().Be(2);
    }

    private IEnumerable<ulong> GetAssignedShardIds(ulong worker) =>
        cluster.GetAssignments(worker).EnumerateArray().Select(item => item.GetProperty("shard_info").GetProperty("shard_id").GetUInt64());

    private void ReportShardEpoch(ulong worker, ulong epoch) => cluster.Apply(
        TestCluster.Heartbeat(worker) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 0, epoch)] });

    private void ReportRunning(ulong worker, params ulong[] shards) =>
        cluster.Apply(TestCluster.Heartbeat(worker) with { RunningShards = [.. shards] });
}
