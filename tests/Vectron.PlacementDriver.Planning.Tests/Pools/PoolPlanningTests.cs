using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Pools;

/// <summary>Workers 1 to 3 hold "docs" and "own". Workers 4 to 6 then join the pool "large".</summary>
public sealed class PoolPlanningTests
{
    private const long Vectors = 2_000_000;
    private const long ShardBytes = Vectors * 4 * sizeof(float);

    private readonly Fleet fleet = new Fleet("a b c").CreateCollection().CreateCollection("own");

    public PoolPlanningTests()
    {
        fleet.Workers.ShardLoadProvider = (_, shardId) => new ShardLoad(shardId, Vectors, 0);
        AddWorkers("large", "a b c");
        fleet.RunMinutes(1);
    }

    [Fact]
    public void ChangeOfPool_MovesOnlyThatCollection_AndDoctorMissesASpareInEach()
    {
        GetHolders("own").Should().Equal(1, 2, 3);

        MoveOwn();

        GetHolders("own").Should().Equal(4, 5, 6);
        GetHolders("docs").Should().Equal(1, 2, 3);
        HealthReport.Of(fleet.State).Findings.Where(each => each.CheckName == "room").Select(each => each.Problem)
            .Should().HaveCount(2).And.ContainMatch("no worker is left for a repair in pool 'large'*");
        BalanceExplainer.Explain(fleet.State).Should().Contain("in pool 'large', the replicas are balanced");
        fleet.State.History.Entries.Select(entry => entry.Text.ToString())
            .Should().Contain("collection 'own' went from pool 'default' to pool 'large'");
    }

    [Fact]
    public void WayBack_ToFormerMembersWithoutRejoin_IsRefused()
    {
        MoveOwn();

        var back = CreateMove() with { Placement = CollectionPlacement.Default with { Pool = PoolName.Default } };

        fleet.Cluster.Apply(back).Message.ToString().Should().Match("some workers lack 'rejoin'*only 0 workers*");
    }

    [Fact]
    public void RepairAndDrain_WaitForAWorkerOfThePool()
    {
        MoveOwn();
        fleet.AddWorkers("a");
        var drain = new DrainWorker(4);
        ReplicaAdvice.FitRefusal(drain, fleet.Cluster.Apply(drain), fleet.State).Message.ToString()
            .Should().EndWith("only after 'vectron-pd pools add large WORKER'");

        fleet.StopWorkers(4);
        fleet.RunMinutes(15);
        GetHolders("own").Should().BeSubsetOf([4UL, 5, 6]);
        AddWorkers("large", "a");
        fleet.RunMinutes(10);

        GetHolders("own").Should().Equal(5, 6, 8);
    }

    [Fact]
    public void Balancing_EvensOutEachPoolByItself()
    {
        MoveOwn();
        fleet.CreateCollection("more");
        fleet.Cluster.Apply(new UpdateSettings([new("newcomer_wait_ms", 0)]));

        AddWorkers("large", "a b c");
        fleet.RunMinutes(20);

        var shardCount = fleet.State.Collections["own"].Routes.ShardIds.Length;
        fleet.State.Workers.Values.Select(worker => worker.Shards.Count)
            .Should().Equal([.. Enumerable.Repeat(2 * shardCount, 3), .. Enumerable.Repeat(shardCount / 2, 6)]);
        Imbalance.Find(fleet.State, MovePlan.CreateForAllMoves(fleet.State)).Should().BeNull();
    }

    [Fact]
    public void WorkerThatChangesItsPool_ShedsItsReplicas_AndTheGoalFollowsThat()
    {
        fleet.AddWorkers("a");
        fleet.Cluster.Apply(new SetWorkerPool("large", ["1"], Forced: false)).Message.Should().BeEmpty();
        PoolGoal.Check(fleet.State, "large", ["1"]).Remaining.Should().Be(fleet.State.Shards.Count);

        fleet.RunMinutes(20);

        PoolGoal.Check(fleet.State, "large", ["1"]).Verdict.Should().Be(GoalVerdict.Reached);
        PoolGoal.Check(fleet.State, "other", ["1"]).Verdict.Should().Be(GoalVerdict.Withdrawn);
        GetHolders("docs").Should().Equal(2, 3, 7);
    }

    [Fact]
    public void Forecast_ShowsEachWorkersBytes_AndWarnsOfUnevenZones()
    {
        AddWorkers("large", "a");
        fleet.RunMinutes(1);
        var before = fleet.State;
        var bytes = before.Collections["own"].Routes.ShardIds.Length * ShardBytes;
        fleet.Cluster.Apply(CreateMove());

        var forecast = SizeForecast.Of(before, fleet.State, CancellationToken.None);

        forecast.Workers.Select(row => row.BytesNow).Should().Equal(2 * bytes, 2 * bytes, 2 * bytes, 0, 0, 0, 0);
        forecast.Workers.Select(row => row.BytesAfterwards)
            .Should().Equal(bytes, bytes, bytes, bytes / 2, bytes, bytes, bytes / 2);
        forecast.Warnings.Should().ContainSingle().Which.Should().StartWith("In pool 'large', the zones force");
    }

    [Theory]
    [InlineData(10_000, true)]
    [InlineData(85_000, false)]
    public void Capacity_SaysWhetherTheOthersCanTakeTheFullestWorkersReplicas(int spareMilliPercent, bool hasRoom)
    {
        MoveOwn();
        AddWorkers("large", "a");
        fleet.Workers.DiskUsageProvider = (id, _) => id == 7 ? spareMilliPercent : 10_000;
        fleet.RunMinutes(1);

        var pools = PoolCapacity.List(fleet.State);

        var shardCount = fleet.State.Collections["own"].Routes.ShardIds.Length;
        pools[1].Size.Should().Be(new DataSize(3 * shardCount * Vectors, 3 * shardCount * ShardBytes));
        pools[1].Disks!.FreeBytes.Should().Be(Fleet.DiskBytes / 4 * (hasRoom ? 12 : 9));
        pools[1].Disks!.FreeBytesAfterLoss.HasValue.Should().Be(hasRoom);
        pools[0].Disks!.FreeBytesAfterLoss.Should().BeNull("the default pool has no fourth worker");
    }

    [Fact]
    public void Capacity_CountsTheReplicasThatAreMissingAlready()
    {
        MoveOwn();
        fleet.Workers.DiskUsageProvider = (_, _) => 10_000;
        AddWorkers("large", "a");
        fleet.RunMinutes(1);

        fleet.Cluster.Apply(new DeclareDiskLost(5) { Force = true });

        PoolCapacity.List(fleet.State)[1].Disks!.FreeBytesAfterLoss.Should().BeNull();
    }

    [Fact]
    public void Capacity_OfUnmeasuredDisks_IsUnknown() => PoolCapacity.List(fleet.State)[0].Disks.Should().BeNull();

    private static SetCollectionPlacement CreateMove() =>
        new("own", 3, CollectionPlacement.Default with { Pool = "large" }, Forced: false);

    private void MoveOwn()
    {
        fleet.Cluster.Apply(CreateMove()).Message.Should().BeEmpty();
        fleet.RunMinutes(20);
    }

    private void AddWorkers(string pool, string locations)
    {
        var firstId = fleet.State.NextWorkerId;
        fleet.AddWorkers(locations);
        var ids = fleet.State.Workers.Keys.Where(id => id >= firstId).Select(id => $"{id}");
        fleet.Cluster.Apply(new SetWorkerPool(pool, [.. ids], Forced: false)).Message.Should().BeEmpty();
    }

    private IEnumerable<ulong> GetHolders(string name) =>
        fleet.Shards.Where(shard => shard.Collection == name).SelectMany(shard => shard.Replicas).Distinct().Order();
}
