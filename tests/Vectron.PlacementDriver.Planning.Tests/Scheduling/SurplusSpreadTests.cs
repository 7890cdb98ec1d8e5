using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>A lower replication factor leaves a collection spread over its workers.</summary>
public sealed class SurplusSpreadTests
{
    [Theory]
    [InlineData(1ul)]
    [InlineData(3ul)]
    public void FactorOfOne_WhenOneWorkerLeadsAllShards_LeavesEachWorkerItsShare(ulong leaderId)
    {
        var cluster = TestCluster.WithWorkers(0, new() { ShardsPerCollection = 12 });
        for (var number = 1; number <= 3; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        var shardIds = cluster.Current.Shards.Keys.ToArray();
        foreach (var workerId in cluster.Current.Workers.Keys)
        {
            var heartbeat = MoveScenario.CreateHeartbeat(workerId, epoch: 1, index: 150, leaderId);
            cluster.Apply(heartbeat with
            {
                RunningShards = [.. shardIds],
                Leaders = [.. shardIds.Select(id => heartbeat.Leaders[0] with { ShardId = id })],
                Progress = [.. shardIds.Select(id => heartbeat.Progress[0] with { ShardId = id })],
            });
        }

        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.LeaderId == leaderId);
        cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));

        var result = PlacementForecast.Predict(cluster.Current, scope: null, CancellationToken.None);

        result.Shards.Values.CountBy(shard => shard.Replicas.Single()).Select(kept => kept.Value)
            .Should().HaveCount(3).And.OnlyContain(count => count >= 3 && count <= 5);
    }
}
