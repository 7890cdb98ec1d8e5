using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>A member returns after 300 writes to a group whose snapshots take 45 s to install.</summary>
public sealed class SlowInstallTests
{
    private const ulong Leader = 1;
    private const ulong Follower = 2;
    private const ulong Returned = 3;

    private readonly Timeline timeline = new(DateTimeOffset.UnixEpoch);
    private ulong nextKey;

    private DateTimeOffset Now => timeline.GetUtcNow();

    [Fact]
    public void Install_UnderWay_NamesTheLeaderButAppliesNothing()
    {
        var group = CreateGroup();
        var index = group.GetIndexOnDisk(Returned);

        Run(group, seconds: 44);

        group.GetLeaderKnownTo(Returned).Should().Be(Leader);
        group.GetAppliedIndex(Returned).Should().Be(index);
        group.CanServe(Returned).Should().BeFalse();
        group.TryTransferLeadership(Returned, Now).IsCommitted.Should().BeFalse();
    }

    [Fact]
    public void Install_ShortLog_RepeatsUntilTheWritesStop()
    {
        var group = CreateGroup();
        for (var install = 0; install < 5; install++)
        {
            var snapshotIndex = group.LastWriteIndex;

            Run(group, seconds: 45);

            group.IsInstalling(Returned).Should().BeTrue();
            var appliedInBetween = group.GetAppliedIndex(Returned) - snapshotIndex;
            appliedInBetween.Should().BeInRange(55, 85, "a real worker applied that many entries");
        }

        Run(group, seconds: 45, writesPerSecond: 0);

        group.CanServe(Returned).Should().BeTrue();
        group.CountVectors(Returned).Should().Be(group.WriteCount);
    }

    [Fact]
    public void Start_LongLog_NeedsNoSnapshot()
    {
        var group = CreateGroup(logLength: 10_000);

        group.IsInstalling(Returned).Should().BeFalse();
        group.CountVectors(Returned).Should().Be(group.WriteCount);
    }

    [Fact]
    public void Install_OtherFollowerStops_WritesSoonFail()
    {
        var group = CreateGroup();
        var writeCount = group.WriteCount;
        group.Stop(Follower, Now);

        Run(group, seconds: 40);

        group.WriteCount.Should().Be(writeCount + 64);
    }

    [Fact]
    public void Install_OnlyCandidateLacksConfirmedWrites_ElectionWaitsForTheInstall()
    {
        var group = CreateGroup();
        group.Stop(Follower, Now);
        Run(group, seconds: 1);
        group.Stop(Leader, Now);

        group.Start(Follower, Now);

        group.Leader.Should().Be(0);
        Run(group, seconds: 44);
        group.Leader.Should().Be(Returned);
        group.CountVectors(Returned).Should().Be(group.WriteCount);
    }

    private ShardGroup CreateGroup(int logLength = GroupTimings.DefaultLogLength)
    {
        ulong[] memberIds = [Leader, Follower, Returned];
        var members = memberIds.ToImmutableSortedDictionary(id => id, id => $"r{id}:1");
        var timings = GroupTimings.Instant with { InstallTime = TimeSpan.FromSeconds(45), LogLength = logLength };
        var group = new ShardGroup(shardId: 1, "docs", members, seed: 1, timings);
        foreach (var id in memberIds)
        {
            group.Bootstrap(id, Now);
        }

        group.TryTransferLeadership(Leader, Now);
        Run(group, seconds: 1);
        group.Stop(Returned, Now);
        Run(group, seconds: 30);
        group.Start(Returned, Now);
        return group;
    }

    private void Run(ShardGroup group, int seconds, int writesPerSecond = 10)
    {
        for (var second = 0; second < seconds; second++)
        {
            for (var write = 0; write < writesPerSecond; write++)
            {
                group.TryWrite(new VectorWrite(nextKey++));
            }

            timeline.RunUntil(timeline.Elapsed + TimeSpan.FromSeconds(1));
            group.ApplyDueEvents(Now);
        }
    }
}
