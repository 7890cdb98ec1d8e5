using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using static Vectron.PlacementDriver.Testing.States.ImportSamples;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>Imported workers have no location, until one after the other restarts and reports its own.</summary>
public sealed class DefaultLocationTests
{
    private const int Level = 7;

    private static readonly WorkerLocation Default = new("default-rack", "default-zone", "default-region");

    [Theory]
    [InlineData(new ulong[] { 2 })]
    [InlineData(new ulong[] { 2, 2 })]
    [InlineData(new ulong[] { 8 })]
    [InlineData(new ulong[] { 1, 2, 3, 4, 5, 6 })]
    public void Create_AfterRestartedOrNewWorkersReportedTheDefault_SpreadsEvenly(ulong[] startedWorkers)
    {
        var cluster = ImportSevenWorkers(Level);
        Array.ForEach(startedWorkers, number => Start(cluster, number, Default));

        cluster.CreateCollection("more");

        cluster.Current.Workers.Keys.Select(id => CountNewReplicas(cluster, id)).Should().BeSubsetOf([6, 7]);
        cluster.Current.Workers.Values.Should().OnlyContain(worker => worker.LastChange == null);
        GetCheckNames(cluster).Should().NotContain(["zone-layout", "zone-spread", "rack-spread", "collection-spread"]);
    }

    [Fact]
    public void Create_BelowLevel7_TakesTheDefaultForASecondZone()
    {
        var cluster = ImportSevenWorkers(Level - 1);
        Start(cluster, 2, Default);

        cluster.CreateCollection("more");

        CountNewReplicas(cluster, 2).Should().Be(16);
        GetCheckNames(cluster).Should().Contain("zone-layout");
    }

    [Fact]
    public void Raise_AfterAWorkerReportedTheDefault_MergesTheZonesAndKeepsTheReportedNames()
    {
        var cluster = ImportSevenWorkers(Level - 1);
        Start(cluster, 2, Default);
        Topology.CountNeighbours(cluster.Current, cluster.Shard(1), cluster.Worker(2), 0)
            .Should().Be(Neighbours.None);

        cluster.Apply(new RaiseFeatureLevel(Level));
        cluster.CreateCollection("more");

        Topology.CountNeighbours(cluster.Current, cluster.Shard(1), cluster.Worker(2), 0)
            .Should().Be(new Neighbours(InZone: 3, InRack: 3, OnHost: 0));
        CountNewReplicas(cluster, 2).Should().BeInRange(6, 7);
        cluster.Worker(2).Location.Should().Be(Default);
        cluster.Worker(1).Location.Should().Be(new WorkerLocation("", "", ""));
    }

    [Fact]
    public void Health_OneWorkerReportedARealZone_WarnsAboutTheOthers()
    {
        var cluster = ImportSevenWorkers(Level);

        Start(cluster, 2, Default with { Zone = "a" });

        GetCheckNames(cluster).Should().Contain("zone-layout");
    }

    private static TestCluster ImportSevenWorkers(int level)
    {
        ulong[] ids = [1, 2, 3, 4, 5, 6, 7];
        var cluster = new TestCluster(level);
        var import = ImportWithShards(Shard(1, 0, ulong.MaxValue, 1, 5, 6, 7));
        cluster.Apply(import with { Workers = [.. ids.Select(Worker)] }).IsAccepted.Should().BeTrue();
        return cluster;
    }

    private static void Start(TestCluster cluster, ulong number, WorkerLocation location)
    {
        var worker = Worker(number);
        var size = new WorkerResources(4, 13_000_000, 500L << 30);
        var registration = new RegisterWorker(worker.GrpcAddress, worker.RaftAddress, ["write"], size, location, "");
        cluster.SendHeartbeat(cluster.Apply(registration).Id).IsAccepted.Should().BeTrue();
    }

    private static int CountNewReplicas(TestCluster cluster, ulong workerId) =>
        cluster.Current.Shards.Values.Count(shard => shard.Collection == "more" && shard.Replicas.Contains(workerId));

    private static IEnumerable<string> GetCheckNames(TestCluster cluster) =>
        HealthReport.Of(cluster.Current).Findings.Select(finding => finding.CheckName);
}
