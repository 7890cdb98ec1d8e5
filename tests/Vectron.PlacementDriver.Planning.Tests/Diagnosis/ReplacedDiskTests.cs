using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>The advice after a new worker has taken the address of a retired one.</summary>
public sealed class ReplacedDiskTests
{
    private static readonly string[] WrongAdvice = ["empty its data directory", " back"];

    [Fact]
    public void Advice_DuringTheWholeRepair_LeavesTheNewWorkerAlone()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        Retire(fleet, 1);
        GetAllAdvice(fleet).Should().Contain("empty its data directory");

        TakeAddress(fleet, TestCluster.Registration(1, "a"));

        GetAllAdvice(fleet).Should().Contain("Worker 4 has taken its address").And.Contain("stop no other worker");
        fleet.Workers.RunUntil(() =>
        {
            GetAllAdvice(fleet).Should().NotContainAny(WrongAdvice);
            return fleet.State.MovingShards.IsEmpty && fleet.Cluster.Worker(1).Shards.IsEmpty;
        });
    }

    [Fact]
    public void Advice_IfOnlyTheGrpcAddressIsTaken_LeavesTheNewWorkerAlone()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        Retire(fleet, 1);

        TakeAddress(fleet, TestCluster.Registration(1, "a") with { RaftAddress = "worker-1:9292" });

        GetAllAdvice(fleet).Should().NotContainAny(WrongAdvice);
    }

    [Fact]
    public void Advice_IfAnotherWorkerIsSilent_BringsBackOnlyThatOne()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        Retire(fleet, 1);
        TakeAddress(fleet, TestCluster.Registration(1, "a"));

        fleet.Cluster.MarkUnhealthy(2);

        fleet.State.GetFinding("shards-no-majority")!.Advice.Should().StartWith("bring worker 2 back");
        fleet.ExplainShard(1).Should().Contain("Bring worker 2 back.");
    }

    [Fact]
    public void Advice_IfMostDisksAreLost_SaysThatNoRepairIsPossible()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        Retire(fleet, 1, 2);

        TakeAddress(fleet, TestCluster.Registration(1, "a"));
        TakeAddress(fleet, TestCluster.Registration(2, "a"));

        fleet.State.GetFinding("shards-no-majority")!.Essential.Should().EndWith("into a new collection");
        GetAllAdvice(fleet).Should().NotContainAny(WrongAdvice);
    }

    [Fact]
    public void Advice_IfMostWorkersNamedOtherDisks_AsksForTheFormerOnes()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        foreach (var disk in (string[])["old", "new"])
        {
            fleet.Cluster.Apply(TestCluster.Registration(1, "a") with { DataIncarnation = disk + 1 });
            fleet.Cluster.Apply(TestCluster.Registration(2, "a") with { DataIncarnation = disk + 2 });
        }

        fleet.State.GetFinding("shards-no-majority")!.Advice.Should()
            .StartWith("mount the former disk of workers 1 and 2 if it still exists");
    }

    [Fact]
    public void Advice_IfAWorkerRunsWithoutItsShards_PointsAtItsLog()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        fleet.Cluster.SendHeartbeat(1);

        fleet.State.GetFinding("shards-at-risk")!.Advice.Should().Be(
            "stop no other worker; wait until worker 1 runs its shards, or look for the cause in its log");
    }

    private static void Retire(Fleet fleet, params ulong[] workerIds)
    {
        fleet.StopWorkers(workerIds);
        Array.ForEach(workerIds, id => fleet.Cluster.Apply(new DeclareDiskLost(id) { Force = true }));
    }

    private static void TakeAddress(Fleet fleet, RegisterWorker registration) =>
        fleet.Workers.SendHeartbeat(fleet.Cluster.Apply(registration).Id);

    private static string GetAllAdvice(Fleet fleet) => string.Join(
        '\n',
        HealthReport.Of(fleet.State).Findings
            .SelectMany(finding => new[] { finding.Advice, finding.NextStep, finding.Outlook })
            .Append(fleet.ExplainShard(1)));
}
