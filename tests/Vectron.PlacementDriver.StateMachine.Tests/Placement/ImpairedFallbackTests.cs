using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>Workers with hung replicas get new shards only if the other workers are too few.</summary>
public sealed class ImpairedFallbackTests
{
    [Theory]
    [InlineData(Level10.ImpairedFallbacks, 2, 3)]
    [InlineData(Level10.ImpairedFallbacks, 3, 3)]
    [InlineData(Level10.ImpairedFallbacks - 1, 2, 1)]
    [InlineData(Level10.ImpairedFallbacks - 1, 3, 0)]
    public void Collection_ThatIsCreatedAgain_GetsAllReplicas(int featureLevel, int hungCount, int replicaCount)
    {
        var fleet = new Fleet("a a a", featureLevel).CreateCollection().CreateCollection("other");
        Hang(fleet, [.. fleet.State.Workers.Keys.Take(hungCount)]);
        fleet.Cluster.DeleteCollection("docs");

        fleet.Cluster.CreateCollection("docs").IsAccepted.Should().Be(replicaCount > 0);

        GetWorkersOfNewShards(fleet).Should().HaveCount(replicaCount);
    }

    [Fact]
    public void Collection_WithOptions_NeedsNoForce()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        Hang(fleet, 1, 2);

        var options = new CollectionOptions(0, 3, CollectionPlacement.Default, DeleteProtected: false, Forced: false);
        var command = new CreateCollection("new", 4, Distance.Cosine) { Options = options };

        fleet.Cluster.Apply(command).IsAccepted.Should().BeTrue();
        GetWorkersOfNewShards(fleet).Should().Equal(1, 2, 3);
    }

    [Fact]
    public void HungWorker_IfOthersSuffice_GetsNothing()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        Hang(fleet, 1);

        fleet.Cluster.CreateCollection("new");

        GetWorkersOfNewShards(fleet).Should().Equal(2, 3, 4);
    }

    [Fact]
    public void HungWorker_ComesAfterAServingWorkerInMaintenance()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        var maintenance = new SetWorkerMaintenance(2, fleet.Cluster.UnixMs + Fleet.MinuteMs);
        fleet.Cluster.Apply(maintenance).IsAccepted.Should().BeTrue();
        Hang(fleet, 1);

        fleet.Cluster.CreateCollection("new");

        GetWorkersOfNewShards(fleet).Should().Equal(2, 3, 4);
    }

    [Fact]
    public void HungWorker_ThatIsSilent_GetsNothing()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        Hang(fleet, 1);
        fleet.Cluster.MarkUnhealthy(1);

        fleet.Cluster.CreateCollection("new");

        GetWorkersOfNewShards(fleet).Should().Equal(2, 3);
    }

    private static void Hang(Fleet fleet, params ulong[] workerIds) => fleet.Cluster.Apply(
        new MarkHungReplicas([.. workerIds.Select(id => new HungReplicas(id, [.. fleet.Cluster.Worker(id).Shards]))]));

    private static IEnumerable<ulong> GetWorkersOfNewShards(Fleet fleet) =>
        fleet.Shards.Where(shard => !shard.Bootstrapped).SelectMany(shard => shard.Replicas).Distinct().Order();
}
