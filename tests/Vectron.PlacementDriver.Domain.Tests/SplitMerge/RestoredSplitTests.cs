using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Tests.SplitMerge;

/// <summary>
/// A backup is taken while shard 1 is being split into shards 2 and 3. It is restored after the split has ended.
/// </summary>
public sealed class RestoredSplitTests
{
    private readonly SplittingCluster split = new();

    public RestoredSplitTests()
    {
        split.Begin();
        split.HeartbeatAll();
        split.Cluster.Do(new DeclareRestore("night backup"));
        split.Cluster.UnixMs += 20_000;
    }

    [Fact]
    public void LeaveFreeze_WhenTheWorkersHaveDroppedTheOldShard_EndsTheSplit()
    {
        Report(running: [2, 3]);

        split.Cluster.Do(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());

        split.Reshape.Should().BeNull();
        split.Routes.Should().Equal(2, 3);
        split.Cluster.Shard(2).IsForming.Should().BeFalse();
    }

    [Fact]
    public void LeaveFreeze_WhenTheSplitWasAbandoned_KeepsTheOldRoute()
    {
        Report(running: [1]);

        split.Cluster.Do(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());

        split.Routes.Should().Equal(1);
    }

    [Fact]
    public void LeaveFreeze_AfterTheWorkersRestarted_IsRefused()
    {
        Report(running: []);

        split.Cluster.Do(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();
    }

    private void Report(ImmutableArray<ulong> running)
    {
        foreach (var id in split.Cluster.Current.Workers.Keys)
        {
            split.Cluster.Do(TestCluster.Heartbeat(id) with
            {
                RunningShards = running,
                Memberships =
                [
                    .. running.Select(split.Cluster.Shard).Where(shard => shard.Replicas[0] == id)
                        .Select(shard => new ShardMembershipReport(shard.Id, 9, shard.Replicas)),
                ],
            });
        }
    }
}
