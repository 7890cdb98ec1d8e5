using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>A group gets 100 writes at once, and one of its followers applies ten a second.</summary>
public sealed class SlowFollowerTests
{
    private const ulong Leader = 1;
    private const ulong Follower = 2;
    private const ulong Slow = 3;

    private readonly Timeline timeline = new(DateTimeOffset.UnixEpoch);
    private readonly ShardGroup group;

    public SlowFollowerTests()
    {
        ulong[] memberIds = [Leader, Follower, Slow];
        var members = memberIds.ToImmutableSortedDictionary(id => id, id => $"r{id}:1");
        group = new ShardGroup(shardId: 1, "docs", members, seed: 1, GroupTimings.Instant);
        Array.ForEach(memberIds, id => group.Bootstrap(id, Now));
        group.TryTransferLeadership(Leader, Now);
        Wait(seconds: 1);
        group.SetApplyRate(Slow, writesPerSecond: 10);
        for (var key = 0UL; key < 100; key++)
        {
            group.TryWrite(new VectorWrite(key));
        }
    }

    private DateTimeOffset Now => timeline.GetUtcNow();

    [Fact]
    public void Backlog_Unapplied_IsMissingFromTheCountAndTheIndex()
    {
        Wait(seconds: 4);

        group.CountVectors(Follower).Should().Be(100);
        group.CountVectors(Slow).Should().Be(40);
        group.GetAppliedIndex(Slow).Should().Be(group.GetAppliedIndex(Follower) - 60);
    }

    [Fact]
    public void Backlog_AfterItsTime_IsApplied()
    {
        Wait(seconds: 10);

        group.CountVectors(Slow).Should().Be(100);
        group.GetAppliedIndex(Slow).Should().Be(group.GetAppliedIndex(Leader));
    }

    [Fact]
    public void TryWrite_OtherFollowerStops_TheSlowOneConfirms()
    {
        group.Stop(Follower, Now);

        group.TryWrite(new VectorWrite(100)).Should().BeTrue();
    }

    [Fact]
    public void TryWrite_AfterAFailedTransfer_IsHeldForAMoment()
    {
        group.RecordFailedTransfer();

        group.TryWrite(new VectorWrite(100)).Should().BeFalse();
        Wait(seconds: 0.5);
        group.TryWrite(new VectorWrite(100)).Should().BeTrue();
    }

    private void Wait(double seconds)
    {
        timeline.RunUntil(timeline.Elapsed + TimeSpan.FromSeconds(seconds));
        group.ApplyDueEvents(Now);
    }
}
