using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Workers 1 to 3 hold 40 shards, and worker 1 leads them all. Workers 4 and 5 are empty.</summary>
public sealed class CopyLimitTests
{
    private readonly TestCluster cluster;
    private readonly SimulatedWorkers workers;

    public CopyLimitTests()
    {
        var settings = new ClusterSettings { ShardsPerCollection = 40, MaxMovesPerLeader = 4 };
        (cluster, workers) = MoveTestCluster.CreateWithRejoin(3, settings);
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        cluster.SendHeartbeat(cluster.Register(4, "new", MoveTestCluster.Rejoin).Id);
        cluster.SendHeartbeat(cluster.Register(5, "new", MoveTestCluster.Rejoin).Id);
    }

    private IEnumerable<ShardMove> Moves =>
        cluster.Current.Shards.Values.Select(shard => shard.Move).OfType<ShardMove>();

    [Fact]
    public void EachAnswer_BringsFourNewVoters_WhileEarlierOnesAreUnconfirmed()
    {
        var additions = new List<int>();
        cluster.OnApplied = before => additions.Add(CountReplicas(cluster.Current) - CountReplicas(before));
        cluster.Apply(new DrainWorker(3));

        workers.RunFor(40_000);

        additions.Where(count => count > 0).Should().HaveCountGreaterThan(3).And.AllBeEquivalentTo(4);
    }

    [Fact]
    public void Leader_ThatMissesItsAnswers_GetsNoFurtherVoters()
    {
        cluster.Apply(new DrainWorker(3));
        workers.LosingResponses.Add(1);

        workers.RunFor(40_000);

        Moves.Count(move => move.Phase == MovePhase.Adding).Should().Be(4);
        FindObstacles().Should().ContainMatch("*as many new voters as one answer may bring (4)");
    }

    [Theory]
    [InlineData("max_moves_per_worker", 8, "worker 1")]
    [InlineData("max_moves_per_zone", 3, "zone 'new'")]
    public void SlowCopies_StopAtTheLimit_AndTheWaitingMovesAreNotGivenUp(string setting, int limit, string who)
    {
        cluster.Apply(new UpdateSettings([new SettingValue(setting, limit)]));
        workers.FallingBehind.UnionWith([4, 5]);
        cluster.Apply(new DrainWorker(3));

        workers.RunFor(20 * Fleet.MinuteMs);

        // Neither target has eight copies, so it is their sender that has reached the limit.
        Moves.Count(move => move.Phase == MovePhase.CatchingUp).Should().Be(limit);
        Moves.Count(move => move.Phase == MovePhase.Starting).Should().Be(2 * limit);
        FindObstacles().Should().Contain($"{who} has reached its limit on concurrent copies ({limit})");
        cluster.Current.History.Entries.Should().NotContain(entry => entry.Text.Code == MessageCode.MoveGivenUp);
    }

    [Fact]
    public void Balancing_LeavesAQuarterOfTheCopiesToRepairs()
    {
        workers.FallingBehind.UnionWith([4, 5]);
        cluster.Apply(new ResumeScheduling(SchedulingKind.Rebalance));
        cluster.Apply(MovePlanner.CreateRebalanceCommand(cluster.Current)!);

        workers.RunFor(50_000);

        Moves.Count(move => move.Phase is MovePhase.Adding or MovePhase.CatchingUp).Should().Be(6);
    }

    [Fact]
    public void Moves_ThatHaveCopied_TakeNoSlot()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 600_000)]));
        cluster.Apply(new DrainWorker(3));

        workers.RunFor(120_000);

        Moves.Should().HaveCount(40).And.OnlyContain(move => move.Phase == MovePhase.RemovalDue);
        MovesInFlight.Of(cluster.Current).Slots.UsedCount.Should().Be(0);
    }

    [Fact]
    public void Moves_ThatHaveCopied_PromiseNoMoreOfTheirTargetsDisk()
    {
        var fleet = new Fleet("a b c").CreateCollection();
        fleet.Workers.DiskUsageProvider = (_, _) => 50_000;
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 600_000)]));
        fleet.AddWorkers("c").Cluster.Apply(new DrainWorker(3));

        fleet.RunMinutes(2);

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Contains(4UL), "by the estimate, only five fit");
    }

    [Fact]
    public void Repair_Starts_BehindAFullQueueOfMovesThatCopyNothing()
    {
        workers.FailingToStart.Add(4);
        cluster.Apply(new SetWorkerMaintenance(5, cluster.UnixMs + 600_000));
        cluster.Apply(new DrainWorker(3)).Message.Should().BeEmpty();
        workers.RunFor(10_000);
        var slots = MovesInFlight.Of(cluster.Current).Slots;

        slots.FindReachedLimit(MoveKind.Drain, leaderId: 1, sourceId: 2, cluster.Worker(5)).Should().NotBeNull();
        slots.FindReachedLimit(MoveKind.Repair, leaderId: 1, sourceId: 2, cluster.Worker(5)).Should().BeNull();
    }

    [Theory]
    [InlineData(new long[0], 4)]
    [InlineData(new long[] { 3 }, 3)]
    [InlineData(new long[] { 3, 2 }, 2)]
    public void Raise_ChangesTheLimitOfLeaders_OnlyIfNobodyHasSetIt(long[] earlierValues, int expected)
    {
        var old = new TestCluster(Level13.CopyLimits - 1);
        foreach (var value in earlierValues)
        {
            old.Apply(new UpdateSettings([new SettingValue("max_moves_per_leader", value)]));
        }

        old.Apply(new RaiseFeatureLevel(Level13.CopyLimits));

        old.Current.Settings.MaxMovesPerLeader.Should().Be(expected);
    }

    [Theory]
    [InlineData(Level13.CopyLimits - 1, 2)]
    [InlineData(Level13.CopyLimits, 4)]
    public void NewCluster_GetsTheDefaultOfItsLevel(int featureLevel, int expected)
    {
        var settings = RestoreSteps.CreateCluster(featureLevel).Current.Settings;
        var definition = SettingCatalog.AtLevel(featureLevel).Single(each => each.Name == "max_moves_per_leader");

        new[] { definition.Read(settings), definition.GetDefault(settings) }.Should().AllBeEquivalentTo(expected);
    }

    [Fact]
    public void StalledRemovals_KeepFurtherMovesOfADrainFromStarting()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("max_moves", 4)]));
        cluster.Apply(new DrainWorker(3));

        // A member that has just restarted and is far behind holds the removals back.
        workers.Restart(2);
        workers.FallingBehind.Add(2);
        workers.RunFor(3 * Fleet.MinuteMs);
        var movingCount = cluster.Current.MovingShards.Count;
        workers.RunFor(Fleet.MinuteMs);

        cluster.Current.MovingShards.Should().HaveCount(movingCount).And.HaveCountLessThan(30).And.NotBeEmpty();
    }

    private static int CountReplicas(PlacementSnapshot state) => state.Shards.Values.Sum(each => each.Replicas.Length);

    private IEnumerable<string> FindObstacles() =>
        cluster.Current.Shards.Values.Select(shard => $"{MoveObstacle.Find(cluster.Current, shard)}");
}
