using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Assignments;

public sealed class UnusualListTests
{
    private static readonly ClusterSettings LongLists = new() { ShardsPerCollection = 1024 };

    [Fact]
    public void FindUndeliverable_OversizedLists_NamesOnlyHealthyWorkers()
    {
        var cluster = TestCluster.WithWorkers(2, LongLists);
        cluster.CreateCollection("docs");
        cluster.SendHeartbeat(cluster.Register(3, capabilities: WorkerCapability.SearchOnly).Id);
        cluster.SendHeartbeat(cluster.Register(4, capabilities: WorkerCapability.SearchOnly).Id);
        cluster.MarkUnhealthy(2);
        AssignmentListSize.FindUndeliverable(cluster.Current).Should().BeEmpty();

        // One huge name stands in for thousands of shards.
        cluster.SetShard(cluster.Shard(1) with { Collection = new string('a', 4 * 1024 * 1024) });

        AssignmentListSize.FindUndeliverable(cluster.Current).Should().Equal(1UL, 3UL, 4UL);
    }

    [Fact]
    public void Estimate_UnknownShard_AddsNothing()
    {
        var cluster = TestCluster.WithWorkers(2, LongLists);
        cluster.CreateCollection("docs");
        var worker = cluster.Worker(1);

        var bytes = AssignmentListSize.EstimateList(cluster.Current, worker with { Shards = worker.Shards.Add(9_999) });

        bytes.Should().BePositive().And.Be(AssignmentListSize.EstimateList(cluster.Current, worker));
    }

    [Fact]
    public void Write_UnknownMember_GetsNoAddress()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.SetShard(cluster.Shard(1) with { Replicas = [1, 2, 99] });

        var members = cluster.GetAssignments(1)[0].GetProperty("initial_members").EnumerateObject();

        members.Select(member => member.Name).Should().Equal("1", "2");
    }
}
