using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Tests.Repairs;
using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>
/// A fan-out search reads all of a worker's shards, so one outvoted copy takes it out of every route.
/// </summary>
public sealed class FanOutTests
{
    private readonly RepairScenario scenario = new(spareCount: 0, shardCount: 4);

    private IEnumerable<ulong> RoutedIds => ShardRouter.FindWorkers(scenario.State, scenario.State.Collections["docs"])
        .Select(worker => worker.Id);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OutvotedLeader_LeavesEveryRoute_AndWatchersHearOfEach(bool isMarked)
    {
        var (before, leaderId) = (scenario.State, scenario.Shard.LeaderId);

        if (isMarked)
        {
            scenario.Mark(leaderId);
        }
        else
        {
            scenario.Outvote(leaderId);
        }

        RoutedIds.Should().BeEquivalentTo([scenario.Follower, scenario.Other]);
        Enumerable.Range(0, 50).Select(id => ShardRouter.Find(scenario.State, before.Collections["docs"], $"{id}"))
            .Should().NotContain(route => route.Worker!.Id == leaderId);
        RouteChanges.Find(before, scenario.State, scenario.Cluster.Machine.LastChanges!).Should().HaveCount(4);
    }

    [Fact]
    public void EveryWorkerOutvotedOnce_LeavesEachRouteItsSoundCopies()
    {
        foreach (var id in scenario.Shard.Replicas)
        {
            scenario.Mark(workerId: id, shardId: id);
        }

        ShardRouter.GetRoute(scenario.State, scenario.Shard).Targets.Select(worker => worker.Id)
            .Should().BeEquivalentTo([2, 3]);
    }

    [Fact]
    public void Confirmation_BringsTheWorkerBack()
    {
        scenario.Mark(scenario.Follower);
        CheckedShard[] shards =
            [.. scenario.State.Shards.Values.Select(shard => new CheckedShard(shard.Id, shard.Epoch))];
        scenario.Scrub();

        scenario.Cluster.Apply(new ConfirmCopies(scenario.Follower, scenario.State.Revision, [.. shards]));

        RoutedIds.Should().Equal(1, 2, 3);
    }
}
