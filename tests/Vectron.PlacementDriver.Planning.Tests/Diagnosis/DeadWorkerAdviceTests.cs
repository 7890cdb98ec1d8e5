using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>What the driver tells an operator about dead workers must come true.</summary>
public sealed class DeadWorkerAdviceTests
{
    [Theory]
    [InlineData(1_000)]
    [InlineData(40_000)]
    public void RemoveAndDrain_OfADeadWorkerWithoutASpare_NameStepsThatRemoveIt(long deadForMs)
    {
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.StopWorkers(1);
        fleet.Workers.RunFor(deadForMs);

        fleet.Cluster.Apply(new RemoveWorker(1)).Message.Should().Contain("'vectron-pd worker disk-lost 1'");
        fleet.Cluster.Apply(new DrainWorker(1)).Message.Should().Contain("'vectron-pd worker disk-lost 1'");
        var lastHeartbeatUnixMs = fleet.State.Workers[1].LastHeartbeatUnixMs;
        fleet.Cluster.Apply(new MarkWorkersSuspect([new SilentWorker(1, lastHeartbeatUnixMs)]));
        fleet.Cluster.Apply(new DeclareDiskLost(1)).IsAccepted.Should().BeTrue();
        fleet.Cluster.Apply(new RemoveWorker(1)).Message.Should().EndWith("finds no eligible worker for them, add one");
        fleet.AddWorkers("a");
        fleet.RunMinutes(10);

        fleet.Cluster.Apply(new RemoveWorker(1)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Outlook_AfterAChangeOfLeader_CountsFromThatChange()
    {
        var fleet = new Fleet("a a a a a").CreateCollection();
        fleet.StopWorkers(1);
        fleet.Workers.RunFor(40_000);

        var state = fleet.State with { LeaderSinceUnixMs = fleet.State.ClockUnixMs - 5_000 };

        fleet.State.GetFinding("shards-under-replicated")!.Outlook.Should().Contain("repair starts in 20 s.");
        state.GetFinding("shards-under-replicated")!.Outlook.Should().Contain("repair starts in 55 s, because the driver's new leader");
    }

    [Fact]
    public void Findings_WithEveryWorkerDead_BeginWithTheCauseAndItsEffectAndNameTheAddressesOfTheTables()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        fleet.Cluster.MarkUnhealthy(1, 2, 3);

        var findings = HealthReport.Of(fleet.State).Findings;
        findings[0].Problem.Should().Be("all 3 workers have stopped sending heartbeats");
        findings[1].Problem.Should().EndWith("have no live replica, so reads and writes fail");
        HealthReport.Of(fleet.State).Findings.Select(finding => finding.Problem).Should().ContainMatch($"worker 1 at {fleet.State.Workers[1].GrpcAddress} is silent*");
        fleet.State.History.Entries.Last().Text.ToString().Should().StartWith("worker 3 is silent");
    }
}
