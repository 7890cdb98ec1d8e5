using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

/// <summary>Tests creations while workers are absent. The replication factor is 3.</summary>
public sealed class AbsentWorkerTests
{
    // One letter per worker: up, suspect, in maintenance, stopped for maintenance, silent, joining, draining, retired,
    // or only for queries.
    [Theory]
    [InlineData("uxx", 2)]
    [InlineData("uux", 3)]
    [InlineData("uuj", 3)]
    [InlineData("uss", 2)]
    [InlineData("uoo", 2)]
    [InlineData("uudx", 4)]
    public void Create_WhileNeededWorkersAreAbsent_IsRefusedAndNamesOne(string workers, int absentId)
    {
        var cluster = CreateCluster(workers);

        var outcome = cluster.CreateCollection("docs");

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.ToString().Should().Match($"*needs 3 replicas*might stay empty*such as worker {absentId};*");
        cluster.Current.Shards.Should().BeEmpty();
    }

    [Theory]
    [InlineData("uuux", 3)]
    [InlineData("uus", 3)]
    [InlineData("uum", 3)]
    [InlineData("uuo", 3)]
    [InlineData("u", 1)]
    [InlineData("ux", 1)]
    [InlineData("uud", 2)]
    [InlineData("uur", 2)]
    [InlineData("uuq", 2)]
    public void Create_WithNobodyToWaitFor_IsAccepted(string workers, int expectedReplicas) =>
        CountReplicasOfNewShard(CreateCluster(workers)).Should().Be(expectedReplicas);

    [Fact]
    public void Create_AfterTheWorkersHaveReturned_GetsAllReplicas()
    {
        var cluster = CreateCluster("uxx");
        cluster.CreateCollection("docs").IsAccepted.Should().BeFalse();

        cluster.SendHeartbeat(2);
        cluster.SendHeartbeat(3);

        CountReplicasOfNewShard(cluster).Should().Be(3);
    }

    [Fact]
    public void ShardThatNeverStarted_IsPlacedAgainOnlyOnceNobodyIsAwaited()
    {
        var cluster = CreateCluster("uuu");
        cluster.CreateCollection("docs");
        cluster.MarkUnhealthy(2, 3);
        cluster.MarkDown(2, 3);

        ShardBootstrap.FindObstacle(cluster.Current, cluster.Shard(1)).Should().Contain("too few workers are up");

        cluster.Apply(new DeclareDiskLost(3)).IsAccepted.Should().BeTrue();
        ShardBootstrap.FindReplaceableShards(cluster.Current).Should().Equal(1);
    }

    [Theory]
    [InlineData("uxx", 2)]
    [InlineData("uss", 2)]
    [InlineData("usx", 2)]
    [InlineData("uoo", 2)]
    [InlineData("udxx", 3)]
    public void Create_WithFullSnapshotsButNoMajority_IsRefusedFromItsLevelOn(string workers, int absentId)
    {
        var cluster = CreateCluster(workers, capability: WorkerCapability.FullSnapshots);
        var older = CreateCluster(workers, Level13.MajorityAtCreation - 1, WorkerCapability.FullSnapshots);

        var outcome = cluster.CreateCollection("docs");

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.ToString().Should().Match($"*only 1 now, which is no majority*such as worker {absentId},*");
        CountReplicasOfNewShard(older).Should().Be(1);
    }

    [Theory]
    [InlineData("uux", 2)]
    [InlineData("uus", 3)]
    [InlineData("u", 1)]
    [InlineData("ux", 1)]
    [InlineData("urr", 1)]
    public void Create_WithFullSnapshotsAndAMajorityOrFewWorkers_IsAccepted(string workers, int expectedReplicas) =>
        CountReplicasOfNewShard(CreateCluster(workers, capability: WorkerCapability.FullSnapshots))
            .Should().Be(expectedReplicas);

    [Fact]
    public void Create_WithFullSnapshots_WaitsUntilAllSilentWorkersAreDown()
    {
        var cluster = CreateCluster("uxx", capability: WorkerCapability.FullSnapshots);
        cluster.MarkDown(2);
        cluster.CreateCollection("docs").Message.ToString().Should().Contain("such as worker 3,");

        cluster.MarkDown(3);

        CountReplicasOfNewShard(cluster).Should().Be(1);
    }

    [Fact]
    public void Create_WhenOnlyThePresentWorkerHasFullSnapshots_IsRefused()
    {
        var cluster = CreateCluster("uxx");
        cluster.Register(1, "", WorkerCapability.FullSnapshots);
        cluster.SendHeartbeat(1);

        cluster.CreateCollection("docs").IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void Create_WhenReplicasAreTrusted_IsAccepted()
    {
        var cluster = CreateCluster("uxx");
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 1)]));

        CountReplicasOfNewShard(cluster).Should().Be(1);
    }

    [Theory]
    [InlineData(WorkerCapability.Write)]
    [InlineData(WorkerCapability.FullSnapshots)]
    public void Create_Forced_IsAccepted(string capability)
    {
        var options = new CollectionOptions(1, 3, CollectionPlacement.Default, DeleteProtected: false, Forced: true);

        CreateCluster("uxx", capability: capability)
            .Apply(new CreateCollection("docs", 4, Distance.Cosine) { Options = options })
            .IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Create_AtTheLevelBefore_IsAccepted() =>
        CountReplicasOfNewShard(CreateCluster("uxx", Level12.FullFirstPlacement - 1)).Should().Be(1);

    private static int CountReplicasOfNewShard(TestCluster cluster)
    {
        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        return cluster.Current.Shards.Values.Single().Replicas.Length;
    }

    private static TestCluster CreateCluster(
        string workers, int featureLevel = FeatureLevels.Newest, string capability = WorkerCapability.Write)
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 1 }, featureLevel);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        foreach (var (index, kind) in workers.Index())
        {
            var id = cluster.Register(index + 1, "", kind == 'q' ? WorkerCapability.SearchOnly : capability).Id;
            if (kind != 'j')
            {
                cluster.SendHeartbeat(id);
            }
        }

        Array.ForEach(GetIds("d"), id => Accept(new DrainWorker(id)));
        Array.ForEach(GetIds("mo"), id => Accept(new SetWorkerMaintenance(id, cluster.UnixMs + 900_000)));
        cluster.MarkUnhealthy(GetIds("oxr"));
        Array.ForEach(GetIds("r"), id => Accept(new DeclareDiskLost(id)));
        var suspects = GetIds("s").Select(id => new SilentWorker(id, cluster.Worker(id).LastHeartbeatUnixMs));
        cluster.Apply(new MarkWorkersSuspect([.. suspects]));
        return cluster;

        ulong[] GetIds(string kinds) =>
            [.. cluster.Current.Workers.Keys.Where(id => kinds.AsSpan().Contains(workers[(int)id - 1]))];

        void Accept(Command command) => cluster.Apply(command).IsAccepted.Should().BeTrue();
    }
}
