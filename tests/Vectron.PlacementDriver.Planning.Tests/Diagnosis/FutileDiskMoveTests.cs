using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Moves off a full disk stop if they free nothing.</summary>
[Trait("Category", "Long")]
public sealed class FutileDiskMoveTests
{
    private const string Check = "worker-disk-full";

    [Fact]
    public void DiskThatStaysFull_LosesTwoReplicas_AndTheFindingSaysWhy()
    {
        var fleet = CreateFleet(_ => 86_000);

        fleet.Workers.RunUntil(() => CountReplicas(fleet) == 6);
        fleet.State.GetFinding(Check)!.Problem.Should().Contain("waits for it to free the space of 2 replicas");
        fleet.RunMinutes(30);

        CountReplicas(fleet).Should().Be(6);
        var finding = fleet.State.GetFinding(Check)!;
        finding.Problem.Should().EndWith("moving 2 replicas off it freed no space, so the driver moves no more");
        finding.Advice.Should().Contain("a build that deletes them");
        finding.Outlook.Should().BeEmpty();
    }

    [Fact]
    public void DiskThatFreesLittleEachTime_LosesReplicasUntilItHasRoom()
    {
        var fleet = CreateFleet(replicas => 81_500 + (replicas * 1_000));

        fleet.RunMinutes(30);

        CountReplicas(fleet).Should().Be(3);
        fleet.State.GetFinding(Check).Should().BeNull();
        fleet.Cluster.Worker(1).DiskRelief.Should().BeNull();
    }

    [Fact]
    public void DiskThatFreesSpaceLate_LosesReplicasAgain()
    {
        var fleet = CreateStoppedFleet();

        SetUsage(fleet, _ => 85_400);
        fleet.RunMinutes(15);

        CountReplicas(fleet).Should().Be(4);
    }

    [Theory]
    [InlineData(85_600)]
    [InlineData(90_000)]
    public void DiskThatOnlyWaversOrGrows_LosesNoMore(int usage)
    {
        var fleet = CreateStoppedFleet();

        SetUsage(fleet, _ => usage);
        fleet.RunMinutes(15);

        CountReplicas(fleet).Should().Be(6);
    }

    [Fact]
    public void RestartWithABuildThatDeletesKeys_LetsTheMovesGoOn()
    {
        var fleet = CreateStoppedFleet();

        SetUsage(fleet, replicas => 26_000 + (replicas * 10_000));
        fleet.StartWorkers(1);
        fleet.RunMinutes(15);

        CountReplicas(fleet).Should().Be(5);
        fleet.State.GetFinding(Check).Should().BeNull();
    }

    [Fact]
    public void Drain_StillEmptiesTheWorker()
    {
        var fleet = CreateStoppedFleet();

        fleet.Cluster.Apply(new DrainWorker(1));
        fleet.RunMinutes(15);

        CountReplicas(fleet).Should().Be(0);
    }

    [Fact]
    public void LevelBelow_RecordsNothing()
    {
        var fleet = CreateFleet(_ => 86_000, Level13.DiskReliefs - 1);

        fleet.Workers.RunUntil(() => CountReplicas(fleet) < 8);

        fleet.Cluster.Worker(1).DiskRelief.Should().BeNull();
    }

    private static Fleet CreateStoppedFleet()
    {
        var fleet = CreateFleet(_ => 86_000);
        fleet.RunMinutes(10);
        CountReplicas(fleet).Should().Be(6);
        return fleet;
    }

    // Worker 1 starts with eight replicas.
    private static Fleet CreateFleet(Func<int, int> usageByReplicas, int featureLevel = FeatureLevels.Newest)
    {
        var fleet = new Fleet("a a a a a a", featureLevel).CreateCollection().CreateCollection("more");
        SetUsage(fleet, usageByReplicas);
        return fleet;
    }

    private static void SetUsage(Fleet fleet, Func<int, int> usageByReplicas) =>
        fleet.Workers.DiskUsageProvider = (id, replicas) => id == 1 ? usageByReplicas(replicas) : 10_000;

    private static int CountReplicas(Fleet fleet) => fleet.Cluster.Worker(1).Shards.Count;
}
