using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>Worker 1 holds written replicas on the disk "old", and returns with the disk "new".</summary>
public sealed class OtherDiskTests
{
    private const string Full = WorkerCapability.FullSnapshots;

    [Fact]
    public void FirstReboot_IsRefusedEveryTime_AndRecordedOnce()
    {
        var fleet = Start(Full);
        var before = fleet.Cluster.Worker(1);

        var outcomes = new[] { Register(fleet, "new", Full), Register(fleet, "newer", Full) };

        outcomes.Should().OnlyContain(outcome => outcome.Reason == RejectionReason.FailedPrecondition);
        outcomes[0].Message.ToString().Should()
            .ContainAll("'new' instead of 'old'", "its volume", "'vectron-pd worker disk-lost 1'");
        fleet.State.Workers.Should().HaveCount(3);
        var refusal = fleet.State.History.Entries.Should()
            .ContainSingle(entry => entry.Text.Code == MessageCode.RegistrationWithOtherDisk).Subject;
        fleet.Cluster.Worker(1).Should()
            .Be(before with { ReturnedWithoutData = true, ReturnedWithOtherDisk = true, EventRevision = refusal.Revision });
    }

    [Theory]
    [InlineData(Level13.GuardedIncarnations - 1, Full)]
    [InlineData(Level13.GuardedIncarnations, "write")]
    public void AtTheOlderLevel_OrWithoutFullSnapshots_GetsANewIdAtOnce(int featureLevel, string capability)
    {
        var fleet = Start(capability, featureLevel);

        Register(fleet, "new", Full).Should().Be(CommandOutcome.Accepted(4));

        fleet.Cluster.Worker(1).IsRetired.Should().BeTrue();
    }

    [Fact]
    public void WithoutWrittenReplicas_GetsANewIdAtOnce()
    {
        var fleet = Start(Full);
        Register(fleet, "new", Full);

        fleet.Cluster.DeleteCollection("docs");

        Register(fleet, "new", Full).Should().Be(CommandOutcome.Accepted(4));
    }

    [Theory]
    [InlineData(Full)]
    [InlineData(WorkerCapability.HasData)]
    public void MountedDisk_GetsItsIdBack_AndEndsTheFinding(string capability)
    {
        var fleet = Start(Full);
        Register(fleet, "new", Full);
        var finding = fleet.State.GetFinding("worker-data-missing")!;

        Register(fleet, "old", capability).Should().Be(CommandOutcome.Accepted(1));

        finding.Problem.Should().Match("worker 1 at * is refused*new data_incarnation");
        finding.Advice.Should().ContainAll("its volume", "disk-lost 1").And.NotContain("disk-sound");
        fleet.State.GetFinding("worker-data-missing").Should().BeNull();
    }

    [Fact]
    public void DiskLost_NeedsNoForce_AndGivesANewId()
    {
        var fleet = Start(Full);
        Register(fleet, "new", Full);

        fleet.Cluster.Apply(new DeclareDiskLost(1)).IsAccepted.Should().BeTrue();

        Register(fleet, "new", Full).Should().Be(CommandOutcome.Accepted(4));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void DiskSound_NeverAdmitsTheOtherDisk(bool hasAnnouncedData)
    {
        var fleet = Start(Full);
        if (hasAnnouncedData)
        {
            Register(fleet, "old", Full, WorkerCapability.HasData);
        }

        Register(fleet, "new", Full);

        fleet.State.GetFinding("worker-data-missing")!.Advice.Should().NotContain("disk-sound");
        fleet.Cluster.Apply(new DeclareDiskSound(1)).IsAccepted.Should().BeFalse();
        Register(fleet, "new", Full).Message.Code.Should().Be(MessageCode.RegistrationWithOtherDisk);
    }

    [Fact]
    public void UsedDisk_WithAnotherIncarnation_IsRefusedWithBothNames()
    {
        var fleet = Start(Full);

        var outcome = Register(fleet, "real", Full, WorkerCapability.HasData);

        outcome.Message.ToString().Should().Contain("'real' instead of 'old'");
    }

    [Fact]
    public void SameIncarnation_WithoutTheFormerData_IsStillRefused()
    {
        var fleet = Start(Full);
        Register(fleet, "old", Full, WorkerCapability.HasData);

        Register(fleet, "old", Full).Message.Code.Should().Be(MessageCode.RegistrationWithoutData);
    }

    [Fact]
    public void InAFreeze_TheRefusalStillNamesTheVolume()
    {
        var fleet = Start(Full);
        fleet.Cluster.Apply(new DeclareRestore("")).IsAccepted.Should().BeTrue();

        Register(fleet, "new", Full).Message.Code.Should().Be(MessageCode.RegistrationWithOtherDisk);
    }

    [Fact]
    public void DiskOfARetiredId_DoesNotRetireItsSuccessor()
    {
        var fleet = new Fleet("a a a");
        Register(fleet, "old", Full);
        Register(fleet, "new", Full).Should().Be(CommandOutcome.Accepted(4));
        fleet.Cluster.Apply(TestCluster.Heartbeat(4));
        fleet.CreateCollection();

        Register(fleet, "old", Full, WorkerCapability.HasData).Message.Code
            .Should().Be(MessageCode.RegistrationWithOtherDisk);

        fleet.Cluster.Worker(4).IsRetired.Should().BeFalse();
    }

    private static Fleet Start(string capability, int featureLevel = FeatureLevels.Newest)
    {
        var fleet = new Fleet("a a a", featureLevel).CreateCollection();
        Register(fleet, "old", capability).Should().Be(CommandOutcome.Accepted(1));
        fleet.Workers.SendHeartbeat(1);
        return fleet;
    }

    private static CommandOutcome Register(Fleet fleet, string disk, params string[] capabilities) =>
        fleet.Cluster.Apply(TestCluster.Registration(1, "a", capabilities) with { DataIncarnation = disk });
}
