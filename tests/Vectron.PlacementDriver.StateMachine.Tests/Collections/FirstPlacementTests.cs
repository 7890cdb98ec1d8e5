using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

/// <summary>Tests which workers get the first replicas of a collection, and when a single replica gets a second.</summary>
public sealed class FirstPlacementTests
{
    // One letter per worker: up, suspect, in maintenance, stopped for maintenance, draining in maintenance, or silent.
    [Theory]
    [InlineData("uuuss", 3, "1 2 3")]
    [InlineData("uuum", 3, "1 2 3")]
    [InlineData("uus", 3, "1 2 3")]
    [InlineData("uum", 3, "1 2 3")]
    [InlineData("uuo", 3, "1 2 3")]
    [InlineData("uusm", 3, "1 2 4")]
    [InlineData("uuso", 3, "1 2 4")]
    [InlineData("umm", 3, "1 2 3")]
    [InlineData("mmm", 3, "1 2 3")]
    [InlineData("uud", 3, "1 2")]
    [InlineData("uux", 3, "1 2")]
    [InlineData("uss", 3, "1")]
    [InlineData("uoo", 3, "1")]
    [InlineData("uusss", 5, "1 2 3")]
    [InlineData("sss", 3, "1 2 3")]
    public void Create_UsesDoubtfulWorkersOnlyToReachTheFactorAndWhileAMajorityCanStart(string workers, int factor, string expectedIds)
    {
        var cluster = CreateCluster(workers, factor);

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();

        cluster.Current.Shards.Values.Select(shard => string.Join(' ', shard.Replicas.Order())).Should().AllBe(expectedIds);
    }

    [Theory]
    [InlineData("uus")]
    [InlineData("uum")]
    [InlineData("uuo")]
    public void Routes_OfANewCollection_AvoidTheDoubtfulWorker(string workers)
    {
        var cluster = CreateCluster(workers, 3);
        cluster.CreateCollection("docs");

        ShardRouter.FindWorkers(cluster.Current, cluster.Current.Collections["docs"]).Select(worker => worker.Id).Should().Equal(1UL, 2UL);
    }

    [Fact]
    public void Create_AllWorkersAreStoppedForMaintenance_IsRefused() =>
        CreateCluster("ooo", 3).CreateCollection("docs").Reason.Should().Be(RejectionReason.FailedPrecondition);

    [Fact]
    public void Create_WithRules_UsesOnlyMatchingWorkersInMaintenance()
    {
        var cluster = CreateCluster("uum", 3);
        cluster.Register(1, "a");
        cluster.Register(2, "a");
        cluster.SendHeartbeat(1);
        cluster.SendHeartbeat(2);
        var options = new CollectionOptions(1, 3, new CollectionPlacement([], ["a"], []), DeleteProtected: false, Forced: false);

        cluster.Apply(new CreateCollection("docs", 4, Distance.Cosine) { Options = options }).Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Theory]
    [InlineData(3, "a", 1)]
    [InlineData(3, "a a", 3)]
    [InlineData(2, "a", 2)]
    [Trait("Category", "Long")]
    public void FillUp_GrowsOneVoterOnlyIfAThirdCanFollowOrTheFactorIs2(
        int factor, string newWorkers, int expectedReplicas)
    {
        var fleet = new Fleet("a").CreateCollection();
        fleet.Cluster.Apply(new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: true))
            .IsAccepted.Should().BeTrue();

        fleet.AddWorkers(newWorkers).RunMinutes(30);

        fleet.Shards.Select(shard => shard.Replicas.Length).Should().AllBeEquivalentTo(expectedReplicas);
    }

    [Fact]
    public void FillUp_WaitsForAThirdWorker_SaysSoButLetsAMoveReplaceTheVoter()
    {
        var fleet = new Fleet("a").CreateCollection().AddWorkers("a");

        fleet.ExplainShard(1).Should().Contain("only if a third can follow").And.Contain("Start one more worker");
        fleet.Cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));
        fleet.Cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        MovePlanner.Plan(fleet.State).Should().NotBeEmpty().And.OnlyContain(move => move.Kind == MoveKind.Drain && move.TargetId == 2);
    }

    private static TestCluster CreateCluster(string workers, int factor)
    {
        var cluster = TestCluster.WithWorkers(workers.Length, new ClusterSettings { ShardsPerCollection = 4, ReplicationFactor = factor });
        ulong[] GetIds(string kinds) => [.. cluster.Current.Workers.Keys.Where(id => kinds.Contains(workers[(int)id - 1], StringComparison.Ordinal))];

        Array.ForEach(GetIds("d"), id => cluster.Apply(new DrainWorker(id)).IsAccepted.Should().BeTrue());
        Array.ForEach(GetIds("mod"), id => cluster.Apply(new SetWorkerMaintenance(id, cluster.UnixMs + 900_000)).IsAccepted.Should().BeTrue());
        cluster.MarkUnhealthy(GetIds("ox"));
        cluster.Apply(new MarkWorkersSuspect([.. GetIds("s").Select(id => new SilentWorker(id, cluster.Worker(id).LastHeartbeatUnixMs))]));
        return cluster;
    }
}
