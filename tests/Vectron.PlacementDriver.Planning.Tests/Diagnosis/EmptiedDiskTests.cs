using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Worker 1 has announced has_data, holds written replicas, and returns without that capability.</summary>
public sealed class EmptiedDiskTests
{
    private static readonly string[] ThreeWays =
        ["its volume", "'vectron-pd worker disk-sound 1'", "'vectron-pd worker disk-lost 1'"];

    private readonly Fleet fleet = MissingDataTests.StartWithData(new Fleet("a a a"));

    private TestCluster Cluster => fleet.Cluster;

    [Fact]
    public void Registration_IsRefusedEveryTime_AndRecordedOnce()
    {
        var before = Cluster.Worker(1);

        var outcomes = new[] { ReturnWithoutData(), ReturnWithoutData() };

        outcomes.Should().OnlyContain(outcome => outcome.Reason == RejectionReason.FailedPrecondition);
        outcomes[1].Message.ToString().Should().StartWith("worker 1 at").And.ContainAll(ThreeWays);
        Cluster.Worker(1).Should()
            .Be(before with { ReturnedWithoutData = true, EventRevision = fleet.State.Revision });
        fleet.State.History.Entries.Should()
            .ContainSingle(entry => entry.Text.Code == MessageCode.RegistrationWithoutData);
    }

    [Fact]
    public void Finding_NamesTheWorkerAndTheThreeWays()
    {
        ReturnWithoutData();

        var finding = fleet.State.GetFinding("worker-data-missing")!;

        finding.Severity.Should().Be(Severity.Error);
        finding.Problem.Should().StartWith("worker 1 at worker-1:9190 is refused");
        finding.Advice.Should().ContainAll(ThreeWays);
    }

    [Fact]
    public void MountedDisk_GetsItsIdBack_AndEndsTheFinding()
    {
        ReturnWithoutData();

        Cluster.Register(1, "a", WorkerCapability.HasData).Should().Be(CommandOutcome.Accepted(1));

        fleet.State.GetFinding("worker-data-missing").Should().BeNull();
        ReturnWithoutData().IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void DiskLost_OfAnotherWorkerAtLevel12_DoesNotCountOnTheRefusedOnesVote()
    {
        var older = MissingDataTests.StartWithData(new Fleet("a a a", Level12.GuardedDisks)).Cluster;
        older.Register(1, "a");

        older.Apply(new DeclareDiskLost(2)).Message.Should().Be(MessageCode.DiskLostCostsMajority.With(2, 8, 1));
    }

    [Fact]
    public void DiskLost_OfAnotherWorkerAtLevel12_DoesNotCountOnTheRefusedOnesCopy()
    {
        var older = MissingDataTests.StartWithData(new Fleet("a a a", Level12.GuardedDisks)).Cluster;
        older.Apply(new MarkCopies(3, [5], VectorIds: null)).IsAccepted.Should().BeTrue();
        older.Register(1, "a");

        older.Apply(new DeclareDiskLost(2)).Message.Should().Be(MessageCode.DiskLostCostsLastCopy.With(2, 1, 5));
    }

    [Fact]
    public void DiskLost_NeedsNoForce_AndGivesANewId()
    {
        fleet.StopWorkers(3);
        fleet.Workers.RunFor(35_000);
        ReturnWithoutData();

        Cluster.Apply(new DeclareDiskLost(1)).IsAccepted.Should().BeTrue();

        Cluster.Apply(new DeclareDiskSound(1)).Message.Code.Should().Be(MessageCode.DiskNotInQuestion);
        ReturnWithoutData().Should().Be(CommandOutcome.Accepted(4));
    }

    [Fact]
    public void DiskSound_AdmitsTheWorker_UntilItHasAnnouncedHasDataAgain()
    {
        ReturnWithoutData();

        Cluster.Apply(new DeclareDiskSound(1)).IsAccepted.Should().BeTrue();

        fleet.State.GetFinding("worker-data-missing").Should().BeNull();
        ReturnWithoutData().Should().Be(CommandOutcome.Accepted(1));
        ReturnWithoutData().Should().Be(CommandOutcome.Accepted(1));
        Cluster.Register(1, "a", WorkerCapability.HasData);
        ReturnWithoutData().IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void DiskSound_WorksInAFreeze()
    {
        Cluster.Apply(new DeclareRestore("")).IsAccepted.Should().BeTrue();
        ReturnWithoutData().IsAccepted.Should().BeFalse();

        Cluster.Apply(new DeclareDiskSound(1)).IsAccepted.Should().BeTrue();

        ReturnWithoutData().IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void DiskSound_ForAWorkerThatWasNotRefused_LeavesItGuarded()
    {
        Cluster.Apply(new DeclareDiskSound(9)).Reason.Should().Be(RejectionReason.NotFound);
        Cluster.Apply(new DeclareDiskSound(1)).Message.Should().Be(MessageCode.DiskNotInQuestion.With(1));

        ReturnWithoutData().IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void LateHeartbeatOfTheOldProcess_DoesNotAdmitTheNewOne()
    {
        ReturnWithoutData();

        fleet.Workers.SendHeartbeat(1);

        ReturnWithoutData().IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void Refusal_EndsWithTheLastWrittenReplica()
    {
        ReturnWithoutData();

        Cluster.DeleteCollection("docs");

        ReturnWithoutData().Should().Be(CommandOutcome.Accepted(1));
        Cluster.Worker(1).ReturnedWithoutData.Should().BeNull();
    }

    [Fact]
    public void WorkerThatWasOnlyReportedBeforeTheUpgrade_IsRefusedAfterIt()
    {
        var older = MissingDataTests.StartWithData(new Fleet("a a a", Level12.GuardedDisks - 1)).Cluster;
        older.Register(1, "a").IsAccepted.Should().BeTrue();

        older.Apply(new RaiseFeatureLevel(Level12.GuardedDisks));

        older.Register(1, "a").Message.Code.Should().Be(MessageCode.RegistrationWithoutData);
    }

    private CommandOutcome ReturnWithoutData() => Cluster.Register(1, "a");
}
