using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using static Vectron.PlacementDriver.StateMachine.Copies.CopyReason;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Worker 3 names no leader at index 150, while workers 1 and 2 take further writes.</summary>
public sealed class CutOffReplicaTests
{
    private SingleShardFixture fixture = new();

    private TestCluster Cluster => fixture.Cluster;

    private CopyReason Reason => fixture.Reasons[2];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void SecondHeartbeat_GivesAGapThatOutlastsTheReturn(bool hasTimestamps)
    {
        Cluster.Apply(CreateHeartbeat(hasTimestamps: hasTimestamps));
        LetOthersWrite();

        Cluster.Apply(CreateHeartbeat(hasTimestamps: hasTimestamps));
        fixture.ReportAppliedIndex(400, 1, 2, 3);

        fixture.Reasons.Should().Equal(None, None, Gap);
        fixture.RouteTargets.Should().BeEquivalentTo([1, 2]);
    }

    [Fact]
    public void SecondHeartbeat_AtLevel11_GivesOnlyADoubtAndStoresNoTimestamp()
    {
        fixture = new(featureLevel: Level12.CutOffFollowers - 1);
        Cluster.Apply(CreateHeartbeat(hasTimestamps: false)).IsAccepted.Should().BeTrue();
        LetOthersWrite();

        Cluster.Apply(CreateHeartbeat(hasTimestamps: false));

        Reason.Should().Be(Doubt);
        Cluster.Worker(3).LeaderlessReportUnixSeconds.Should().BeNull();
    }

    [Theory]
    [InlineData(Level14.CertainGaps, 301, 301, Gap)]
    [InlineData(Level14.CertainGaps, 250, 301, Gap)]
    [InlineData(Level14.CertainGaps, 250, 300, Doubt)]
    [InlineData(Level14.CertainGaps - 1, 400, 400, Doubt)]
    public void BesideOneCompleteCopy_OnlyALagThatNoShortLogHoldsGivesAGap(
        int level, ulong indexDuringCut, ulong indexAtReturn, CopyReason expected)
    {
        fixture = new(featureLevel: level);
        Cluster.SetReasons(1, Gap, 1);
        Cluster.Apply(CreateHeartbeat());
        LetOthersWrite(indexDuringCut);
        Cluster.Apply(CreateHeartbeat());

        Cluster.UnixMs += 5_000;
        Cluster.Apply(CreateHeartbeat(indexAtReturn, leader: 2));

        Reason.Should().Be(expected);
    }

    [Theory]
    [InlineData(Level14.CertainGaps, Doubt, new ulong[] { 3 })]
    [InlineData(Level13.MajorityGaps, Doubt, new ulong[] { 3 })]
    [InlineData(Level13.MajorityGaps - 1, Gap, new ulong[] { 1, 2, 3 })]
    public void OnlyCompleteCopy_KeepsTheRouteFromLateOnes(int level, CopyReason expected, ulong[] routedIds)
    {
        fixture = new(featureLevel: level);
        Cluster.SetReasons(1, Late, 1, 2);

        CutOffAndReturn();

        Reason.Should().Be(expected);
        fixture.RouteTargets.Should().BeEquivalentTo(routedIds);
    }

    [Theory]
    [InlineData(Level13.MajorityGaps, Doubt, 3)]
    [InlineData(Level13.MajorityGaps - 1, Gap, 2)]
    public void SecondCutOffCopy_TakesTheRouteOfADeadOne(int level, CopyReason expected, ulong routedId)
    {
        fixture = new(featureLevel: level);
        Cluster.SetReasons(1, Gap, 1);

        CutOffAndReturn();
        Cluster.MarkUnhealthy(2);

        Reason.Should().Be(expected);
        fixture.RouteTargets.Should().Equal(routedId);
    }

    [Fact]
    public void CopiesInDoubt_CountTowardsTheMajority()
    {
        Cluster.SetReasons(1, Doubt, 1, 2);

        CutOffAndReturn();

        Reason.Should().Be(Gap);
    }

    [Fact]
    public void LateCopy_GetsAGapWithoutAMajority_SoThatEqualCountsCannotProveIt()
    {
        Cluster.SetReasons(1, Late, 1, 3);

        CutOffAndReturn();

        Reason.Should().Be(Gap);
    }

    [Fact]
    public void SecondHeartbeat_WhileAProvenLeaderWouldSendAllVectors_GivesNoReason()
    {
        fixture = new(hasFullSnapshots: true);
        Cluster.Apply(CreateHeartbeat());
        LetOthersWrite();

        Cluster.Apply(CreateHeartbeat());

        Reason.Should().Be(None);
    }

    [Theory]
    [InlineData(200, None)]
    [InlineData(201, Gap)]
    public void SecondHeartbeat_GivesAGapOnlyBeyondTheLog(ulong othersIndex, CopyReason expected)
    {
        Cluster.Apply(CreateHeartbeat());
        LetOthersWrite(othersIndex);

        Cluster.Apply(CreateHeartbeat());

        Reason.Should().Be(expected);
    }

    [Theory]
    [InlineData(150, 2, 150, 0)] // The first one names a leader.
    [InlineData(150, 0, 150, 2)] // The second one does.
    [InlineData(150, 0, 151, 0)] // The replica has advanced between two elections.
    [InlineData(0, 0, 150, 0)] // Only the stored index is the same.
    [InlineData(150, 0, 0, 0)]
    [InlineData(0, 0, 0, 0)]
    public void OtherPairOfHeartbeats_GivesOnlyADoubt(ulong index, ulong leader, ulong nextIndex, ulong nextLeader)
    {
        Cluster.Apply(CreateHeartbeat(index, leader));
        LetOthersWrite();

        Cluster.Apply(CreateHeartbeat(nextIndex, nextLeader));

        Reason.Should().Be(Doubt);
    }

    [Fact]
    public void TwoElections_WithALeaderInBetween_GiveOnlyADoubt()
    {
        Cluster.Apply(CreateHeartbeat());
        Cluster.UnixMs += 2_000;
        Cluster.Apply(CreateHeartbeat(leader: 2));
        LetOthersWrite();

        Cluster.Apply(CreateHeartbeat());

        Reason.Should().Be(Doubt);
    }

    [Fact]
    public void WholeGroup_WithoutALeader_GetsNoReason()
    {
        for (var round = 0; round < 3; round++)
        {
            Cluster.UnixMs += 5_000;
            for (ulong id = 1; id <= 3; id++)
            {
                Cluster.Apply(CreateHeartbeat() with { WorkerId = id });
            }
        }

        fixture.Reasons.Should().Equal(None, None, None);
    }

    // The node has committed the heartbeat, and then fails or hangs before it answers.
    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 5_000)]
    [InlineData(true, 45_000)]
    [InlineData(false, 100)]
    [InlineData(false, 20_000)]
    public void RepeatedHeartbeat_CountsOnce(bool hasTimestamps, long pauseMs)
    {
        var heartbeat = CreateHeartbeat(hasTimestamps: hasTimestamps);
        Cluster.Apply(heartbeat);
        LetOthersWrite(pauseMs: pauseMs);

        Cluster.Apply(heartbeat);
        Cluster.Apply(heartbeat);
        Reason.Should().Be(Doubt);

        Cluster.UnixMs += 5_000;
        Cluster.Apply(CreateHeartbeat(hasTimestamps: hasTimestamps));
        Reason.Should().Be(Gap, "the next heartbeat is the second one");
    }

    [Fact]
    public void RepeatedHeartbeat_OnANodeThatStartedFromASnapshot_CountsOnce()
    {
        var heartbeat = CreateHeartbeat();
        Cluster.Apply(heartbeat);
        Cluster.Machine.Restore(SnapshotCodec.Read(new MemoryStream(RestoreSteps.Serialize(fixture.State))));
        LetOthersWrite();

        Cluster.Apply(heartbeat);

        Reason.Should().Be(Doubt);
    }

    // The whole group had no leader. It has recovered while the second heartbeat waited in a node that hung.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void DelayedHeartbeat_IsNotComparedWithNewerIndexes(bool hasTimestamps)
    {
        Cluster.Apply(CreateHeartbeat(hasTimestamps: hasTimestamps));
        Cluster.UnixMs += 5_000;
        var delayed = CreateHeartbeat(hasTimestamps: hasTimestamps);
        LetOthersWrite(pauseMs: 20_000);

        Cluster.Apply(delayed);
        Cluster.Apply(CreateHeartbeat(index: 400, leader: 2, hasTimestamps));

        Reason.Should().Be(Doubt);
    }

    [Fact]
    public void OvertakenHeartbeat_DoesNotCount()
    {
        var first = CreateHeartbeat();
        Cluster.UnixMs += 5_000;
        Cluster.Apply(CreateHeartbeat());
        LetOthersWrite();

        Cluster.Apply(first);

        Reason.Should().Be(Doubt);
    }

    [Fact]
    public void HeartbeatsThatTheRuleNeeds_AreNeverSteady()
    {
        IsSteady(CreateHeartbeat(leader: 2)).Should().BeTrue();

        ApplyUnsteady(CreateHeartbeat());
        Cluster.UnixMs += 5_000;
        ApplyUnsteady(MoveScenario.CreateHeartbeat(worker: 2, fixture.Shard.Epoch, index: 400, leader: 2));
        ApplyUnsteady(CreateHeartbeat());
        Reason.Should().Be(Gap);
        ApplyUnsteady(CreateHeartbeat(index: 400, leader: 2));

        Cluster.Worker(3).LeaderlessReportUnixSeconds.Should().BeNull();
        IsSteady(CreateHeartbeat(index: 410, leader: 2)).Should().BeTrue();
    }

    [Fact]
    public void NewTimestamp_ConcernsNoRoute()
    {
        Cluster.Apply(CreateHeartbeat());
        Cluster.UnixMs += 5_000;

        Cluster.Apply(CreateHeartbeat());

        RouteChanges.FindAffectedShardIds(fixture.State, Cluster.Machine.LastChanges!).Should().BeEmpty();
    }

    private RecordHeartbeat CreateHeartbeat(ulong index = 150, ulong leader = 0, bool hasTimestamps = true) =>
        MoveScenario.CreateHeartbeat(worker: 3, fixture.Shard.Epoch, index, leader) with
        {
            SentUnixSeconds = hasTimestamps ? Cluster.UnixMs / 1_000 : null,
        };

    private void CutOffAndReturn()
    {
        Cluster.Apply(CreateHeartbeat());
        LetOthersWrite();
        Cluster.Apply(CreateHeartbeat());
        fixture.ReportAppliedIndex(400, 1, 2, 3);
    }

    private void LetOthersWrite(ulong index = 400, long pauseMs = 5_000)
    {
        Cluster.UnixMs += pauseMs;
        fixture.ReportAppliedIndex(index, 1, 2);
    }

    private bool IsSteady(RecordHeartbeat heartbeat) =>
        SteadyHeartbeat.Evaluate(fixture.State, heartbeat, bufferedWorker: null, Cluster.UnixMs) is not null;

    private void ApplyUnsteady(RecordHeartbeat heartbeat)
    {
        IsSteady(heartbeat).Should().BeFalse();
        Cluster.Apply(heartbeat);
    }
}
