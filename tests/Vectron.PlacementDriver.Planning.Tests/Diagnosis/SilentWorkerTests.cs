using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Findings tell a silent worker that runs from one that may have stopped.</summary>
public sealed class SilentWorkerTests
{
    private const long UntilSilentMs = 35_000;

    [Theory]
    [InlineData(UntilSilentMs)]
    [InlineData(5 * Fleet.MinuteMs)]
    public void CutOffLeader_IsSaidToRun_AndNothingAdvisesToStartOrReplaceIt(long durationMs)
    {
        var fleet = new Fleet("a a a a").CreateCollection();

        fleet.Workers.CutOffFromDriver.Add(fleet.Cluster.Shard(1).LeaderId);
        fleet.Workers.RunFor(durationMs);

        var finding = fleet.State.GetFinding("worker-down")!;
        finding.Problem.Should().Contain("but it runs").And.Contain("still names it as a shard's leader");
        finding.Advice.Should().ContainAll("proxy", "certificate", "network", "many shards", "Do not restart it");
        fleet.State.GetFinding("shards-leaderless")!.Problem.Should().EndWith("so writes should work");
        $"{GetAllText(fleet)} {fleet.ExplainShard(1)}".Should()
            .NotContainAny("writes fail", "start it ", "stop it", "disk-lost");
        finding.NextStep.Should().StartWith("check its proxy").And.EndWith("do not restart it");
    }

    [Fact]
    public void SilentWorker_CountsAsDownWhenItsFindingSays_AndOnlyAFurtherFailureLacksASpare()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("down_after_ms", 10 * Fleet.MinuteMs)]));

        fleet.StopWorkers(1);
        fleet.Workers.RunFor(90_000);

        fleet.State.GetFinding("worker-down")!.Problem.Should().EndWith(". It counts as down in 8 min");
        fleet.State.GetFinding("room")!.Problem.Should().StartWith("a further failure could not be repaired");
        fleet.Workers.RunFor(8 * Fleet.MinuteMs);
        fleet.State.GetFinding("worker-down")!.Problem.Should().Contain("is silent");
        fleet.Workers.RunFor(Fleet.MinuteMs);
        fleet.State.Workers[1].IsDown.Should().BeTrue();
        (fleet.State.GetFinding("worker-down")?.Problem ?? "").Should().NotContain("counts as down");
    }

    [Fact]
    public void CutOffMajority_IsNotSaidToFailWrites()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        fleet.Workers.CutOffFromDriver.UnionWith([1, 2]);
        fleet.Workers.RunFor(UntilSilentMs);

        fleet.State.GetFinding("shards-no-majority")!.Problem.Should().EndWith("so writes should work");
        GetAllText(fleet).Should().NotContain("writes fail");
    }

    [Fact]
    public void StoppedWorker_GetsAdviceForEachPossibility()
    {
        var fleet = new Fleet("a a a a").CreateCollection();

        fleet.StopWorkers(fleet.Cluster.Shard(1).LeaderId);
        fleet.Workers.RunFor(UntilSilentMs);

        var finding = fleet.State.GetFinding("worker-down")!;
        finding.Problem.Should().NotContain("it runs");
        finding.Advice.Should().Match("if it runs, check its proxy*many shards*If it has stopped, start it again*");
    }

    [Theory]
    [InlineData(FleetKind.Today, "worker-down", true)]
    [InlineData(FleetKind.Today, "common-cause", true)]
    [InlineData(FleetKind.FullSnapshots, "worker-down", false)]
    [InlineData(FleetKind.FullSnapshots, "common-cause", false)]
    public void StepThatOffersDiskLost_SaysIfTheReplacementsStartEmpty(FleetKind kind, string check, bool startEmpty)
    {
        var fleet = new Fleet("a a b b c c", kind: kind).CreateCollection();

        fleet.StopWorkers(1, 2);
        fleet.Workers.RunFor(UntilSilentMs);

        var finding = HealthReport.Of(fleet.State).Findings.First(each => each.CheckName == check);
        string[] steps = check == "worker-down" ? [finding.NextStep, finding.GroupStep] : [finding.NextStep];
        steps.Should().OnlyContain(step => step.Contains("disk-lost") && step.Contains("start empty") == startEmpty);
    }

    [Fact]
    public void StoppedMajority_FailsWrites()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        fleet.StopWorkers(1, 2);
        fleet.Workers.RunFor(UntilSilentMs);

        fleet.State.GetFinding("shards-no-majority")!.Problem.Should().EndWith("so writes fail");
        GetAllText(fleet).Should().NotContainAny("but it runs", "should work");
    }

    [Fact]
    public void ReportsFromBeforeTheSilence_ProveNothing()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        fleet.Cluster.MarkUnhealthy(fleet.Cluster.Shard(1).LeaderId);

        GetAllText(fleet).Should().Contain("writes fail").And.NotContain("but it runs");
    }

    [Fact]
    public void CutOffZone_IsSaidToRun()
    {
        var fleet = new Fleet("a a b b c c").CreateCollection();
        var zone = fleet.State.Workers[fleet.Cluster.Shard(1).LeaderId].Location.Zone;

        fleet.Workers.CutOffFromDriver.UnionWith(
            fleet.State.Workers.Values.Where(worker => worker.Location.Zone == zone).Select(worker => worker.Id));
        fleet.Workers.RunFor(UntilSilentMs);

        fleet.State.GetFinding("common-cause")!.Problem.Should().Match("both workers*still lead*cut off*");
    }

    [Fact]
    public void WorkersThatFellSilentWithManyShardsToStart_MayBeOverloaded()
    {
        var fleet = new Fleet("a a a");
        foreach (var name in (string[])["a", "b", "c", "d"])
        {
            fleet.Cluster.Apply(new CreateCollection(name, 4, Distance.Cosine));
        }

        fleet.Workers.RunFor(5_000);
        fleet.Cluster.MarkUnhealthy(1, 2, 3);

        fleet.State.GetFinding("common-cause")!.Problem.Should().EndWith("and may be overloaded");
        GetAllText(fleet).Should().Contain("of which it had yet to start 32");
    }

    [Fact]
    public void HungWorker_ThatFallsSilent_IsNoLongerSaidToSendHeartbeats()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.Cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])]));
        GetAllText(fleet).Should().Contain("it sends heartbeats");

        fleet.Cluster.MarkUnhealthy(2);

        GetAllText(fleet).Should().NotContain("it sends heartbeats");
    }

    [Fact]
    public void HungWorker_WhoseShardLosesItsMajority_IsNotToBeRestarted()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.Cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])]));

        fleet.Cluster.MarkUnhealthy(1, 3);

        fleet.State.GetFinding("worker-hung")!.Advice.Should().Match("*do not restart it*last copies");
    }

    [Fact]
    public void CrashedWorkers_AreOneWarning_UntilTheyAreSilent()
    {
        var fleet = Crash(new Fleet("a a a").CreateCollection(), 1, 2, 3);

        var first = HealthReport.Of(fleet.State).Findings[0];
        first.Problem.Should().StartWith("workers 1, 2 and 3 are suspect");
        first.Severity.Should().Be(Severity.Warning);

        fleet.Cluster.MarkUnhealthy(1, 2, 3);
        fleet.State.GetFinding("worker-suspect").Should().BeNull();
    }

    /// <summary>Stops workers, and lets the driver notice their closed connections.</summary>
    internal static Fleet Crash(Fleet fleet, params ulong[] ids)
    {
        fleet.StopWorkers(ids);
        var silent = ids.Select(id => new SilentWorker(id, fleet.State.Workers[id].LastHeartbeatUnixMs));
        fleet.Cluster.Apply(new MarkWorkersSuspect([.. silent]));
        return fleet;
    }

    private static string GetAllText(Fleet fleet) => string.Join(
        '\n', HealthReport.Of(fleet.State).Findings.Select(each => $"{each.Problem} {each.Outlook} {each.Advice}"));
}
