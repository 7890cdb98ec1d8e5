using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Advice;

/// <summary>Whatever advises a new replica says what the workers will make of it.</summary>
public sealed class ReplicaAdviceTests
{
    [Theory]
    [InlineData(FeatureLevels.First)]
    [InlineData(FeatureLevels.Newest)]
    public void RefusedCreation_WithoutWorkers_SaysHowToGetSomeUnlessTheyAlreadyRun(int featureLevel)
    {
        var cluster = RestoreSteps.CreateCluster(featureLevel);
        var creation = new CreateCollection("docs", 4, Distance.Cosine);
        Create().Should().ContainAll("no worker has registered; start workers", "connect.md", "try-it.md");

        cluster.SendHeartbeat(3);

        Create().Should().NotContain("start workers");

        string Create() => ReplicaAdvice.FitRefusal(creation, cluster.Apply(creation), cluster.Current).Message;
    }

    [Theory]
    [InlineData(FleetKind.FullSnapshots, 1)]
    [InlineData(FleetKind.Today, 0)]
    [InlineData(FleetKind.Basic, 0)]
    public void Creation_OnThreeWorkers_AsksForASpareOnlyIfItCouldRepair(FleetKind kind, int warningCount) =>
        new Fleet("a a a", kind: kind).ApplyAndGetWarnings(new CreateCollection("docs", 4, Distance.Cosine))
            .Should().HaveCount(warningCount);

    [Theory]
    [InlineData(FleetKind.FullSnapshots)]
    [InlineData(FleetKind.Today)]
    [InlineData(FleetKind.Basic)]
    public void Advice_ThroughTheLossOfAWorker_NamesTheLimitOfItsKind(FleetKind kind)
    {
        var fleet = new Fleet("a a a", kind: kind).CreateCollection();
        AssertFits(fleet.State.GetFindingsText("room"));
        AssertFits(Refuse(fleet, new DrainWorker(3)));
        AssertFits(Refuse(fleet, new RemoveWorker(3)));

        fleet.RunMinutes(1);
        fleet.StopWorkers(3);
        fleet.RunMinutes(2);
        AssertFits(fleet.State.GetFindingsText("worker-down"));
        AssertFits(Refuse(fleet, new RemoveWorker(3)));
        AssertFits(string.Concat(fleet.ApplyAndGetWarnings(new DeclareDiskLost(3))));
        AssertFits(fleet.State.GetFindingsText("worker-retired"));

        void AssertFits(string text)
        {
            text.Contains("start empty", StringComparison.Ordinal).Should().Be(kind == FleetKind.Today, text);
            text.Contains("The programs of the specification", StringComparison.Ordinal)
                .Should().Be(kind == FleetKind.Basic, text);
        }
    }

    [Theory]
    [InlineData(FleetKind.FullSnapshots, true)]
    [InlineData(FleetKind.Today, true)]
    [InlineData(FleetKind.Today, false)]
    [InlineData(FleetKind.Basic, true)]
    public void RefusedDrain_AsksForAWorkerExactlyIfThatHelps(FleetKind kind, bool isWritten)
    {
        var fleet = new Fleet("a a a", kind: kind);
        fleet.Workers.HasWriteTraffic = isWritten;
        var refusal = Refuse(fleet.CreateCollection(), new DrainWorker(3));

        fleet.AddWorkers("a").Cluster.Apply(new DrainWorker(3)).IsAccepted
            .Should().Be(refusal.Contains("add a worker", StringComparison.Ordinal), refusal);
    }

    [Fact]
    public void LostDisk_WithTheOnlyReplica_PromisesNoReplacement() =>
        new Fleet("a", kind: FleetKind.FullSnapshots).CreateCollection()
            .ApplyAndGetWarnings(new DeclareDiskLost(1) { Force = true })
            .Should().ContainMatch("*only replica cannot be replaced*");

    [Fact]
    public void BasicWorkers_AreSentToTheirSectionOfTheManual()
    {
        var state = new Fleet("a", kind: FleetKind.Basic).CreateCollection().State;

        state.GetFindingsText("basic-workers")
            .Should().Contain("'The programs of the specification' in docs/appendices/vectron-workers.md");
        state.GetFindingsText("replication-factor").Should().Contain("factor=1").And.NotContain("start more");
    }

    [Theory]
    [InlineData(50_000, "*not reported*")]
    [InlineData(12_000, "*50 % full*")]
    public void Explanation_GivesTheDiskUseOnlyIfItIsMeasured(int cpu, string expected)
    {
        var state = new Fleet("a a a").CreateCollection().AddWorkers("a").State;
        var load = WorkerLoad.None with { CpuMilliPercent = cpu, DiskMilliPercent = 50_000 };

        ShardExplainer.Explain(state, state.Shards[1], state.Workers[4] with { Load = load }).Decisions
            .Single(decision => decision.Decider == "disk").Reason.Should().Match(expected);
    }

    private static string Refuse(Fleet fleet, Command command) =>
        ReplicaAdvice.FitRefusal(command, fleet.Cluster.Apply(command), fleet.State).Message;
}
