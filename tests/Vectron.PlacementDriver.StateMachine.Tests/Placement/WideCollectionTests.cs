using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>Tests the creation of collections with many shards, during which no other log entry is applied.</summary>
public sealed class WideCollectionTests
{
    // Logs hold creations, so these hashes must never change.
    [Theory]
    [InlineData(7, 1, 1, 5, 17803646084518687388UL)]
    [InlineData(20, 3, 1, 3, 3821761279985860332UL)]
    [InlineData(20, 2, 6, 5, 12348270826405048357UL)]
    [InlineData(150, 150, 1, 3, 12460822368889554849UL)]
    public void Create_MoreShardsThanWorkersRemember_ChoosesTheRecordedReplicas(
        int workerCount, int zoneCount, int rackCount, int factor, ulong hash)
    {
        var cluster = CreateCluster(workerCount, zoneCount, rackCount);

        Create(cluster, "first", shardCount: 1_000, factor);
        cluster.MarkUnhealthy(2);
        Create(cluster, "second", shardCount: 500, factor);

        var replicas = cluster.Current.Shards.Values.Select(shard => string.Join(',', shard.Replicas));
        KeyHash.Of(string.Join(';', replicas)).Should().Be(hash);
    }

    [Theory]
    [InlineData(20, 3)]
    [InlineData(150, 150)]
    public void Create_AllocatesLittleForEachShard(int workerCount, int zoneCount)
    {
        const int ShardCount = 1_000;
        var cluster = CreateCluster(workerCount, zoneCount, rackCount: 1);
        Create(cluster, "first", ShardCount, factor: 3);

        var bytesBefore = GC.GetAllocatedBytesForCurrentThread();
        Create(cluster, "second", ShardCount, factor: 3);

        ((GC.GetAllocatedBytesForCurrentThread() - bytesBefore) / ShardCount).Should().BeLessThan(9_000);
    }

    private static TestCluster CreateCluster(int workerCount, int zoneCount, int rackCount)
    {
        var cluster = new TestCluster();
        for (var number = 1; number <= workerCount; number++)
        {
            var location = new WorkerLocation($"r{number % rackCount}", $"z{number % zoneCount}", "");
            cluster.Apply(TestCluster.Registration(number) with { Location = location });
            cluster.SendHeartbeat((ulong)number);
        }

        return cluster;
    }

    private static void Create(TestCluster cluster, string name, int shardCount, int factor)
    {
        var options = new CollectionOptions(
            shardCount, factor, CollectionPlacement.Default, DeleteProtected: false, Forced: false);
        cluster.Apply(new CreateCollection(name, 4, Distance.Cosine) { Options = options })
            .IsAccepted.Should().BeTrue();
    }
}
