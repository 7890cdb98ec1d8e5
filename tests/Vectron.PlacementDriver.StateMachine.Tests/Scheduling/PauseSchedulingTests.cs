using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Scheduling;

namespace Vectron.PlacementDriver.StateMachine.Tests.Scheduling;

public sealed class PauseSchedulingTests
{
    private readonly TestCluster cluster = new();

    [Fact]
    public void Pause_TwoKinds_DoesNotPauseOtherKinds()
    {
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, "night shift"));
        cluster.Apply(new PauseScheduling(SchedulingKind.Repair, ""));

        cluster.Current.MaySchedule(SchedulingKind.Rebalance).Should().BeFalse();
        cluster.Current.MaySchedule(SchedulingKind.Repair).Should().BeFalse();
        cluster.Current.MaySchedule(SchedulingKind.Drain).Should().BeTrue();
        cluster.Current.Pauses.Select(pause => pause.Kind).Should().Equal(SchedulingKind.Repair, SchedulingKind.Rebalance);
    }

    [Fact]
    public void Pause_AlreadyPaused_KeepsTheStartTimeAndUpdatesTheReason()
    {
        var pausedUnixMs = cluster.UnixMs;
        cluster.Apply(new PauseScheduling(SchedulingKind.Split, "one"));
        cluster.UnixMs += 5;

        cluster.Apply(new PauseScheduling(SchedulingKind.Split, "two"));

        cluster.Current.Pauses.Should().Equal(new SchedulingPause(SchedulingKind.Split, pausedUnixMs, CodedMessage.FromText("two")));
    }

    [Fact]
    public void Resume_EndsThePauseAndChangesNothingWhenRepeated()
    {
        cluster.Apply(new PauseScheduling(SchedulingKind.Drain, ""));
        cluster.Apply(new ResumeScheduling(SchedulingKind.Drain));
        var revision = cluster.Current.Revision;

        cluster.Apply(new ResumeScheduling(SchedulingKind.Drain)).IsAccepted.Should().BeTrue();

        cluster.Current.MaySchedule(SchedulingKind.Drain).Should().BeTrue();
        cluster.Current.Revision.Should().Be(revision);
        cluster.Current.History.Entries.Select(entry => entry.Text.ToString()).Should().Equal("drain is paused", "drain is resumed");
    }

    [Fact]
    public void Pause_UnknownKindOrInvalidReason_IsRefused()
    {
        cluster.Apply(new PauseScheduling((SchedulingKind)99, "")).Reason.Should().Be(RejectionReason.InvalidArgument);
        cluster.Apply(new ResumeScheduling((SchedulingKind)99)).Reason.Should().Be(RejectionReason.InvalidArgument);
        cluster.Apply(new PauseScheduling(SchedulingKind.Drain, "a\0b")).Reason.Should().Be(RejectionReason.InvalidArgument);
    }
}
