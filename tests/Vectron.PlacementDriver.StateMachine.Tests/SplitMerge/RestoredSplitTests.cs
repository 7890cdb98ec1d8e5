using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>
/// A backup is taken while shard 1 is being split into shards 2 and 3. The backup is restored after the split has ended.
/// </summary>
public sealed class RestoredSplitTests
{
    private readonly SplittingCluster scenario = new();

    public RestoredSplitTests()
    {
        scenario.StartPlannedReshapes();
        scenario.SendAllHeartbeats();
        scenario.Cluster.Apply(new DeclareRestore("night backup"));
        scenario.Cluster.UnixMs += 20_000;
    }

    [Fact]
    public void LeaveFreeze_WhenTheWorkersHaveDroppedTheOldShard_EndsTheSplit()
    {
        ReportRunningShards(running: [2, 3]);

        scenario.Cluster.Apply(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());

        scenario.Reshape.Should().BeNull();
        scenario.RoutedShardIds.Should().Equal(2, 3);
        scenario.Cluster.Shard(2).IsForming.Should().BeFalse();
    }

    [Fact]
    public void LeaveFreeze_WhenTheSplitWasAbandoned_KeepsTheOldRoute()
    {
        ReportRunningShards(running: [1]);

        scenario.Cluster.Apply(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());

        scenario.RoutedShardIds.Should().Equal(1);
    }

    [Fact]
    public void LeaveFreeze_WhenRestartedWorkersRunNoShards_IsRefused()
    {
        ReportRunningShards(running: []);

        scenario.Cluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();
    }

    private void ReportRunningShards(ImmutableArray<ulong> running)
    {
        foreach (var id in scenario.Cluster.Current.Workers.Keys)
        {
            scenario.Cluster.Apply(TestCluster.Heartbeat(id) with
            {
                RunningShards = running,
                Memberships =
                [
                    .. running.Select(scenario.Cluster.Shard).Where(shard => shard.Replicas[0] == id)
                        .Select(shard => new ShardMembershipReport(shard.Id, 9, shard.Replicas)),
                ],
            });
        }
    }
}
