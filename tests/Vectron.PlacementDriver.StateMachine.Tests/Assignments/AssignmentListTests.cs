using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Tests.Assignments;

public sealed class AssignmentListTests
{
    [Fact]
    public void Write_WorkerWithoutShards_WritesAnEmptyArray() =>
        TestCluster.WithWorkers(1).GetAssignmentsJson(1).Should().Be("[]");

    [Fact]
    public void Write_NewShard_TellsMembersToBootstrap() =>
        TestCluster.WithOneShard().GetAssignmentsJson(2).Should().Be(
            """
            [{"shard_info":{"shard_id":1,"collection":"docs","key_range_start":0,"key_range_end":18446744073709551615,
            "replicas":[1,2,3],"leader_id":0,"epoch":1,"dimension":4,"distance":"cosine","bootstrapped":false,
            "bootstrap_members":[1,2,3]},"initial_members":{"1":"worker-1:9191","2":"worker-2:9191","3":"worker-3:9191"},
            "bootstrap":true}]
            """.Replace("\n", "", StringComparison.Ordinal));

    [Fact]
    public void Write_AfterALeaderWasReported_ClearsTheBootstrapFlag()
    {
        var cluster = TestCluster.WithOneShard();

        cluster.SendHeartbeat(3, (1, 2));

        foreach (var worker in new ulong[] { 1, 2, 3 })
        {
            var shard = cluster.GetAssignments(worker).EnumerateArray().Single();
            shard.GetProperty("bootstrap").GetBoolean().Should().BeFalse();
            shard.GetProperty("shard_info").GetProperty("bootstrapped").GetBoolean().Should().BeTrue();
            shard.GetProperty("shard_info").GetProperty("leader_id").GetUInt64().Should().Be(2);
        }
    }

    [Fact]
    public void Write_ManyShards_OrdersThemById()
    {
        var cluster = TestCluster.WithWorkers(5);
        cluster.CreateCollection("b");
        cluster.CreateCollection("a");

        foreach (var worker in cluster.Current.Workers.Values)
        {
            cluster.GetAssignments(worker.Id).EnumerateArray()
                .Select(shard => shard.GetProperty("shard_info").GetProperty("shard_id").GetUInt64())
                .Should().Equal(worker.Shards);
        }
    }

    [Fact]
    public void Write_SearchOnlyWorker_ListsEveryShardWithoutInitialMembers()
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 2 });
        cluster.Register(4, "", "search_only");
        cluster.SendHeartbeat(4);
        cluster.CreateCollection("docs");
        cluster.SendHeartbeat(2, (1, 2));

        cluster.Worker(4).Shards.Should().BeEmpty();
        var list = cluster.GetAssignments(4).EnumerateArray().ToArray();
        list.Should().HaveCount(2).And.OnlyContain(shard =>
            !shard.GetProperty("bootstrap").GetBoolean()
            && !shard.GetProperty("initial_members").EnumerateObject().Any());
        list[0].GetProperty("shard_info").GetProperty("leader_id").GetUInt64().Should().Be(2);
    }

    // A search-only worker copies a shard's data from the worker that its list names as the leader.
    [Fact]
    public void Write_SearchOnlyWorkerWhenTheLeaderMayHaveNoData_ListsAnotherReplicaAsLeader()
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1 });
        cluster.Register(4, "", "search_only");
        cluster.SendHeartbeat(4);
        cluster.UnixMs += 1_000;
        cluster.CreateCollection("docs");
        cluster.UnixMs += 5_000;
        cluster.Apply(MoveScenario.CreateHeartbeat(2, epoch: 1, index: 150, leader: 1));
        cluster.Apply(MoveScenario.CreateHeartbeat(3, epoch: 1, index: 150, leader: 1));
        var (list, revision) = (cluster.GetAssignments(4), cluster.Worker(4).AssignmentsRevision);

        cluster.SendHeartbeat(1); // Worker 1 has not started the shard, and the log is already compacted.

        GetLeaderId(list).Should().Be(1);
        GetLeaderId(cluster.GetAssignments(4)).Should().Be(2);
        cluster.Worker(4).AssignmentsRevision.Should().BeGreaterThan(revision, "the worker may have cached the previous list");
    }

    private static ulong GetLeaderId(JsonElement list) =>
        list.EnumerateArray().Single().GetProperty("shard_info").GetProperty("leader_id").GetUInt64();
}
