using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Restoring;

/// <summary>One backup is restored twice, and the workers remember the epochs and ids of the first restore.</summary>
public sealed class SecondRestoreTests
{
    private const long NowUnixMs = 1_800_000_000_000;
    private const long MinuteMs = 60_000;
    private const ulong Margin = 1 << 20;
    private const ulong MaxOffset = (1 << 22) - 1;
    private const int FormerLevel = Level8.RepeatedRestores - 1;

    // The first four bytes of the SHA-256 of "88888888888888888888888888888888 1800000000000", modulo 2^22.
    private const ulong OffsetNow = 746_085;

    private readonly PlacementSnapshot backup =
        TestCluster.WithOneShard(featureLevel: FormerLevel).Current with { Identity = RestoreSteps.NewIdentity };

    [Theory]
    [InlineData(FormerLevel, 0)]
    [InlineData(FormerLevel, 20)]
    [InlineData(Level8.RepeatedRestores, 0)]
    [InlineData(Level8.RepeatedRestores, 20)]
    public void SecondRestore_ExceedsEveryAssignmentsEpochOfTheFirst(int firstLevel, int furtherFreezes)
    {
        var first = RestoreAndLeaveFreeze('a', NowUnixMs, firstLevel);
        for (var count = 0; count < furtherFreezes; count++)
        {
            first.Apply(new DeclareRestore(""));
            Leave(first);
        }

        first.DeleteCollection("docs").IsAccepted.Should().BeTrue();

        var second = RestoreAndLeaveFreeze('b', NowUnixMs + MinuteMs);

        second.Current.AssignmentsEpoch.Should().BeGreaterThan(first.Current.AssignmentsEpoch);
    }

    [Theory]
    [InlineData('a', 1)]
    [InlineData('b', 0)]
    [InlineData('b', MinuteMs)]
    public void SecondRestore_StartsItsIdsFarFromThoseOfTheFirst(char secondUid, long delayMs)
    {
        var first = RestoreAndLeaveFreeze('a', NowUnixMs).Current;

        var second = RestoreAndLeaveFreeze(secondUid, NowUnixMs + delayMs).Current;

        second.NextShardId.Should().NotBeCloseTo(first.NextShardId, 1_000);
        second.NextWorkerId.Should().NotBeCloseTo(first.NextWorkerId, 1_000);
        second.SkippedShardIds.Should().Equal(new IdRange(backup.NextShardId, second.NextShardId));
    }

    // The new assignment lists add 1 to each epoch.
    [Theory]
    [InlineData(FormerLevel, 5, (1UL << 40) + 6, Margin)]
    [InlineData(Level8.RepeatedRestores, 5, (NowUnixMs * 1000) + 1, Margin + OffsetNow)]
    [InlineData(Level8.RepeatedRestores, 1UL << 60, (1UL << 60) + Margin + 1, Margin + OffsetNow)]
    public void LeaveFreeze_UsesTheMarginsOfItsLevel(int level, ulong epoch, ulong raisedEpoch, ulong idMargin)
    {
        var cluster = CreateFrozenCluster(level);
        var before = cluster.Current with { AssignmentsEpoch = epoch };
        cluster.Machine.Restore(before);

        cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().BeEmpty();

        cluster.Current.AssignmentsEpoch.Should().Be(raisedEpoch);
        cluster.Current.NextWorkerId.Should().Be(before.NextWorkerId + idMargin);
        cluster.Current.NextShardId.Should().Be(before.NextShardId + idMargin);
        cluster.Shard(1).Epoch.Should().Be(before.Shards[1].Epoch + Margin);
    }

    [Theory]
    [InlineData("worker")]
    [InlineData("shard")]
    public void LeaveFreeze_NeedsRoomForTheWholeMargin(string counter)
    {
        const ulong highestThatFits = uint.MaxValue - Margin - OffsetNow;

        LeaveAt(highestThatFits).IsAccepted.Should().BeTrue();
        LeaveAt(highestThatFits + 1).Message.Should()
            .ContainAll($"next {counter} id", $"cannot be raised by {Margin + OffsetNow}");

        CommandOutcome LeaveAt(ulong nextId)
        {
            var cluster = CreateFrozenCluster(Level8.RepeatedRestores);
            cluster.Machine.Restore(counter == "worker"
                ? cluster.Current with { NextWorkerId = nextId }
                : cluster.Current with { NextShardId = nextId });
            return cluster.Apply(new LeaveFreeze(Force: true));
        }
    }

    [Fact]
    public void IdMargins_OfManyFreezes_SpreadOverTheirWholeRange()
    {
        var cluster = CreateFrozenCluster(Level8.RepeatedRestores);
        List<ulong> offsets = [];
        for (var count = 0; count < 400; count++)
        {
            var before = cluster.Current.NextShardId;
            cluster.UnixMs++;
            cluster.Apply(new DeclareRestore(""));
            Leave(cluster);
            offsets.Add(cluster.Current.NextShardId - before - Margin);
        }

        offsets.Should().OnlyHaveUniqueItems();
        offsets.Min().Should().BeLessThan(MaxOffset / 10);
        offsets.Max().Should().BeInRange(MaxOffset * 9 / 10, MaxOffset);
    }

    private static void Leave(TestCluster cluster)
    {
        cluster.Apply(TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 1, [1, 2, 3])] });
        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();
    }

    private static TestCluster CreateFrozenCluster(int level)
    {
        var cluster = TestCluster.WithOneShard(featureLevel: level);
        cluster.Machine.Restore(cluster.Current with { Identity = RestoreSteps.NewIdentity });
        cluster.Apply(new DeclareRestore(""));
        cluster.UnixMs = NowUnixMs;
        return cluster;
    }

    private TestCluster RestoreAndLeaveFreeze(char uidDigit, long unixMs, int level = Level8.RepeatedRestores)
    {
        var cluster = new TestCluster(level) { UnixMs = unixMs };
        cluster.Apply(new InitializeCluster(new ClusterIdentity(1, new string(uidDigit, 32)), ClusterSettings.Default));
        cluster.Restore(backup).Message.Should().BeEmpty();
        Leave(cluster);
        return cluster;
    }
}
