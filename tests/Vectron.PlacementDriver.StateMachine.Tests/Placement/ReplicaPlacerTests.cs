using System.Collections.Immutable;
using CsCheck;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Tests.Properties;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

public sealed class ReplicaPlacerTests
{
    private static readonly Gen<(int Workers, int Shards, int Factor)> SizeGenerator =
        Gen.Select(Gen.Int[1, 40], Gen.Int[1, 64], Pick.OneOf(1, 3, 5, 7));

    [Fact]
    public void Place_EqualWorkers_ReplicaCountsDifferByAtMostOne() => SizeGenerator.Seeded().Sample((workers, shards, replicationFactor) =>
    {
        var replicaSets = Place(CreateEqualWorkers(workers), shards, replicationFactor);

        replicaSets.Should().OnlyContain(set =>
            set.Replicas.Length == Math.Min(workers, replicationFactor) && set.Replicas.Distinct().Count() == set.Replicas.Length);
        var counts = CountReplicasPerWorker(workers, replicaSets.SelectMany(set => set.Replicas));
        (counts.Max() - counts.Min()).Should().BeLessThanOrEqualTo(1);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Place_WorkersInAnyOrder_GivesTheSamePlacement() =>
        Gen.Select(SizeGenerator, Gen.Int).Seeded().Sample((sizes, seed) =>
        {
            var workers = Enumerable.Range(1, sizes.Workers)
                .Select(id => CreateWorker(id, zone: $"z{id % 4}", rack: $"r{id % 3}", memoryBytes: 1_000 + (id % 5 * 700))).ToArray();
            var shuffled = workers.OrderBy(worker => unchecked((int)worker.Id * (seed | 1))).ToImmutableArray();

            Place([.. workers], sizes.Shards, sizes.Factor).Should()
                .BeEquivalentTo(Place(shuffled, sizes.Shards, sizes.Factor), options => options.WithStrictOrdering());
        });

    [Fact]
    public void Place_EnoughZones_PutsEachReplicaInADifferentZone() =>
        Gen.Select(Gen.Int[3, 8], Gen.Int[1, 5].Array[3, 8], Gen.Int[1, 40]).Seeded().Sample((_, workersPerZone, shards) =>
        {
            var id = 0;
            var workers = workersPerZone.SelectMany((count, zone) =>
                Enumerable.Range(0, count).Select(_ => CreateWorker(++id, zone: $"z{zone}"))).ToImmutableArray();

            Place(workers, shards, 3).Should().OnlyContain(set =>
                set.Replicas.Select(replica => workers.Single(worker => worker.Id == replica).Location.Zone)
                    .Distinct().Count() == 3);
        });

    [Fact]
    public void Place_ZonesOfUnequalSize_StillSpreadsReplicasEvenly()
    {
        var zones = (int[])[1, 2, 3, 0, 0, 1];
        var workers = zones.Select((zone, i) => CreateWorker(i + 1, zone: $"z{zone}")).ToImmutableArray();

        var replicaSets = Place(workers, 4, 3);

        replicaSets.SelectMany(set => set.Replicas).GroupBy(id => id).Select(group => group.Count()).Should().Equal(2, 2, 2, 2, 2, 2);
    }

    [Fact]
    public void Place_ThreeReplicasInTwoZones_UsesBothZonesAndThreeDifferentRacks()
    {
        ImmutableArray<Worker> workers =
        [
            CreateWorker(1, "a", "r1"), CreateWorker(2, "a", "r1"), CreateWorker(3, "b", "r1"), CreateWorker(4, "b", "r1"), CreateWorker(5, "b", "r2"),
        ];

        foreach (var set in Place(workers, 10, 3))
        {
            var locations = set.Replicas.Select(id => workers[(int)id - 1].Location).ToArray();
            locations.Select(location => location.Zone).Distinct().Should().HaveCount(2);
            locations.Distinct().Should().HaveCount(3, "zone b has two racks");
        }
    }

    [Fact]
    public void Place_WorkerWithTwiceTheMemory_GetsTwiceAsManyReplicas()
    {
        var workers = ImmutableArray.Create(
            CreateWorker(1, memoryBytes: 16L << 30), CreateWorker(2, memoryBytes: 16L << 30), CreateWorker(3, memoryBytes: 32L << 30), CreateWorker(4, memoryBytes: 32L << 30));

        CountReplicasPerWorker(4, Place(workers, 60, 1).SelectMany(set => set.Replicas)).Should().Equal(10, 10, 20, 20);
    }

    [Theory]
    [InlineData(13L << 20, Level3.IgnoreImplausibleMemory, 30)]
    [InlineData((256L << 20) - 1, Level3.IgnoreImplausibleMemory, 30)]
    [InlineData(256L << 20, Level3.IgnoreImplausibleMemory, 20)]
    [InlineData(13L << 20, Level3.IgnoreImplausibleMemory - 1, 20)]
    public void Place_ImplausiblySmallMemory_CountsAsNotReported(long memoryBytes, int featureLevel, int expectedReplicasOnWorker1)
    {
        var replicaSets = ReplicaPlacer.Place([CreateWorker(1, memoryBytes: memoryBytes), CreateWorker(2, memoryBytes: 2 * memoryBytes)], 60, 1, _ => null, _ => 0, featureLevel);

        CountReplicasPerWorker(2, replicaSets.SelectMany(set => set.Replicas)).Should().Equal(expectedReplicasOnWorker1, 60 - expectedReplicasOnWorker1);
    }

    [Fact]
    public void Place_SlightlyDifferentMemory_CountsAsEqual()
    {
        var workers = ImmutableArray.Create(
            CreateWorker(1, memoryBytes: 13_456_648), CreateWorker(2, memoryBytes: 13_399_000), CreateWorker(3, memoryBytes: 13_500_100));

        CountReplicasPerWorker(3, Place(workers, 30, 1).SelectMany(set => set.Replicas)).Should().Equal(10, 10, 10);
    }

    [Fact]
    public void Place_OneWorkerWithUnknownMemory_TreatsAllWorkersAsEqual()
    {
        var workers = ImmutableArray.Create(CreateWorker(1, memoryBytes: 99_000_000), CreateWorker(2), CreateWorker(3, memoryBytes: 1));

        CountReplicasPerWorker(3, Place(workers, 30, 1).SelectMany(set => set.Replicas)).Should().Equal(10, 10, 10);
    }

    [Fact]
    public void Place_ManyWorkers_UsesAllWorkersPerCollectionAndRarelyRepeatsAWorkerPair()
    {
        var cluster = TestCluster.WithWorkers(30);
        for (var i = 0; i < 20; i++)
        {
            cluster.CreateCollection($"c{i}");
        }

        cluster.Current.Workers.Values.Should().OnlyContain(worker => worker.Shards.Count == 32);
        foreach (var collection in cluster.Current.Collections.Values)
        {
            collection.Routes.ShardIds.SelectMany(id => cluster.Shard(id).Replicas).Distinct().Should().HaveCount(30);
        }

        var pairs = cluster.Current.Shards.Values.SelectMany(shard =>
            shard.Replicas.SelectMany(one => shard.Replicas.Where(other => one < other).Select(other => (one, other))));
        pairs.CountBy(pair => pair).Max(pair => pair.Value).Should()
            .BeLessThanOrEqualTo(6, "each worker pair should share only a few shards (ideally two or three: 960 replica pairs over 435 worker pairs)");
    }

    [Fact]
    public void Place_ManyCollections_SpreadsFirstReplicasEvenly()
    {
        var cluster = TestCluster.WithWorkers(10);
        for (var i = 0; i < 10; i++)
        {
            cluster.CreateCollection($"c{i}");
        }

        var firstReplicaCounts = CountReplicasPerWorker(10, cluster.Current.Shards.Values.Select(shard => shard.Replicas[0]));
        (firstReplicaCounts.Max() - firstReplicaCounts.Min()).Should().BeLessThanOrEqualTo(2);
    }

    [Fact]
    public void Place_NewWorkerAmongLoadedWorkers_GetsItsShareOfTheNewCollectionRoundedUp()
    {
        var cluster = TestCluster.WithWorkers(4);
        cluster.CreateCollection("a");
        cluster.Register(5);
        cluster.SendHeartbeat(5);

        cluster.CreateCollection("b");

        cluster.Worker(5).Shards.Should().HaveCount(10, "48 replicas are spread over 5 workers");
    }

    [Fact]
    public void Place_NoWorkers_ReturnsEmptyReplicaSets() => Place([], 2, 3).Should().OnlyContain(set => set.Replicas.IsEmpty);

    private static ImmutableArray<ReplicaSet> Place(ImmutableArray<Worker> workers, int shards, int replicationFactor) =>
        ReplicaPlacer.Place(workers, shards, replicationFactor, _ => null, worker => worker.Shards.Count);

    private static ImmutableArray<Worker> CreateEqualWorkers(int count) => [.. Enumerable.Range(1, count).Select(id => CreateWorker(id))];

    private static int[] CountReplicasPerWorker(int workerCount, IEnumerable<ulong> replicas)
    {
        var counts = new int[workerCount];
        foreach (var replica in replicas)
        {
            counts[replica - 1]++;
        }

        return counts;
    }

    private static Worker CreateWorker(int id, string zone = "", string rack = "", long memoryBytes = 0) => new()
    {
        Id = (ulong)id,
        GrpcAddress = "g:1",
        RaftAddress = "r:1",
        Resources = new WorkerResources(0, memoryBytes, 0),
        Location = new WorkerLocation(rack, zone, ""),
        State = WorkerState.Ready,
        Healthy = true,
    };
}
