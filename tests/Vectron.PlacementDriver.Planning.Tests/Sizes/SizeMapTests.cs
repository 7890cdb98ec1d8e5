using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Sizes;

public sealed class SizeMapTests
{
    [Fact]
    public void WithoutReports_NothingHasASize()
    {
        var sizes = SizeMap.Of(new Fleet("a a a").CreateCollection().State);

        (sizes.Total, sizes.UnreportedShardCount).Should().Be((null, 8));
        sizes.Collections.Should().BeEmpty();
    }

    [Fact]
    public void CollectionWithAnUnreportedShard_HasNoSize_ButItsOtherShardsCountInTheTotal()
    {
        var state = new Fleet("a a a").CreateCollection().CreateCollection("more").State;
        var unreportedId = state.Collections["more"].Routes.ShardIds[0];
        var loads = state.Shards.Keys.Where(id => id != unreportedId).Select(id => new ShardLoad(id, 10, 0));

        var sizes = SizeMap.Of(WithWorker(state, 1, worker => worker with { ShardLoads = [.. loads] }));

        sizes.Collections.Should().Equal(("docs", new DataSize(80, 80 * 16)));
        (sizes.Total, sizes.UnreportedShardCount).Should().Be((new DataSize(150, 150 * 16), 1));
        sizes.FindShard(unreportedId).Should().BeNull();
    }

    [Fact]
    public void EmptyTargetOfAMove_DoesNotMakeASingleReplicaSeemEmpty()
    {
        var fleet = new Fleet("a");
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("replication_factor", 1)]));
        fleet.CreateCollection().AddWorkers("a a");
        fleet.Workers.ShardLoadProvider = (id, shardId) => new ShardLoad(shardId, id == 1 ? 500 : 0, 0);
        fleet.Cluster.Apply(new DrainWorker(1));

        fleet.Workers.RunUntil(() => fleet.Shards.Any(shard => shard.Move?.Phase == MovePhase.Adding));

        var moving = fleet.Shards.First(shard => shard.Move?.Phase == MovePhase.Adding);
        fleet.State.Workers[moving.Move!.TargetId].CountVectors(moving.Id).Should().Be(0);
        DataSize.Of(fleet.State, moving)!.Value.Vectors.Should().Be(500);
    }

    [Fact]
    public void Sum_OfAbsurdSizes_DoesNotOverflow() =>
        new DataSize(1, long.MaxValue - 1).Plus(new DataSize(1, 5)).Should().Be(new DataSize(2, long.MaxValue));

    [Fact]
    public void FullestDisk_IgnoresPlaceholdersAndWorkersThatAreDown()
    {
        var state = new Fleet("a a a a").State;
        state = WithWorker(state, 1, worker => worker with { Load = Load(50_000) with { CpuMilliPercent = 50_000 } });
        state = WithWorker(state, 2, worker => worker with { Load = Load(99_000), DownSinceUnixMs = 1 });
        FullestDisk.Find(state).Should().BeNull();

        state = WithWorker(state, 3, worker => worker with { Load = Load(10_000) });
        state = WithWorker(state, 4, worker => worker with { Load = Load(20_000) });
        FullestDisk.Find(state).Should().Be(new FullestDisk(4, 20_000));

        static WorkerLoad Load(int disk) => WorkerLoad.None with { DiskMilliPercent = disk };
    }

    private static PlacementSnapshot WithWorker(PlacementSnapshot state, ulong id, Func<Worker, Worker> change) =>
        state with { Workers = state.Workers.SetItem(id, change(state.Workers[id])) };
}
