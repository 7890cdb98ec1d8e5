using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>The route of shard 1 during the freeze after a restore. It starts on workers 1 to 3, at epoch 1.</summary>
public sealed class RestoredRouteTests
{
    private const ulong RaisedEpoch = 1 + (1 << 20);

    private readonly TestCluster lost;
    private readonly SimulatedWorkers workers;
    private TestCluster cluster;

    public RestoredRouteTests()
    {
        (lost, workers) = MoveTestCluster.Create(4, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        cluster = Restore(lost.Current);
    }

    private ShardStatus Route => ShardRouter.GetRoute(cluster.Current, cluster.Shard(1));

    private ulong Epoch => Route.Shard.RouteEpoch;

    [Fact]
    public void UnchangedShard_HasTheWorkersEpochUntilTheFreezeEnds()
    {
        Epoch.Should().Be(RaisedEpoch);

        ReportGroup(1, [1, 2, 3]);

        (Epoch, cluster.Shard(1).Epoch, Route.Targets.Length).Should().Be((1, RaisedEpoch, 3));
        ShardRouter.Find(cluster.Current, cluster.Current.Collections["docs"], "a").Shard.RouteEpoch.Should().Be(1);
        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();
        ReportGroup(1, [1, 2, 3]);
        Epoch.Should().BeGreaterThan(RaisedEpoch);
        cluster.Shard(1).ReportedEpochs.Should().BeNull();
    }

    [Fact]
    public void BeforeTheLeaderReportsItsMembers_AllReplicasMustHaveTheBackupsEpoch()
    {
        cluster.Apply(Heartbeat(1, epoch: 1));
        cluster.Apply(Heartbeat(2, epoch: 1));
        Epoch.Should().Be(RaisedEpoch);
        var before = cluster.Current;

        cluster.Apply(Heartbeat(3, epoch: 1));

        RouteChanges.Find(before, cluster.Current, cluster.Machine.LastChanges!)
            .Should().ContainSingle().Which.After!.Shard.RouteEpoch.Should().Be(1);
    }

    [Fact]
    public void RestartedWorker_LeavesTheRoute()
    {
        ReportGroup(1, [1, 2, 3]);

        cluster.SendHeartbeat(1);

        Epoch.Should().Be(1);
        Route.Targets.Select(worker => worker.Id).Should().BeEquivalentTo([2UL, 3UL]);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(ulong.MaxValue, true)]
    public void EpochThatIsInvalidOrOfAStoppedShard_IsNotPublished(ulong epoch, bool isRunning)
    {
        ReportGroup(1, [1, 2, 3]);

        foreach (var id in cluster.Shard(1).Replicas)
        {
            cluster.Apply(Heartbeat(id, epoch) with { RunningShards = isRunning ? [1] : [] });
        }

        Epoch.Should().Be(RaisedEpoch);
    }

    [Fact]
    public void DeletionAfterTheBackup_KeepsItsFence()
    {
        lost.DeleteCollection("docs");

        ReportGroup(lost.Shard(1).Epoch, [1, 2, 3]);

        Epoch.Should().Be(RaisedEpoch);
    }

    [Fact]
    public void Move_FromEveryStepToEveryLaterOne_IsFollowedButNotIntoADeletion()
    {
        var steps = RecordEpochs(lost, () =>
        {
            lost.Apply(new DrainWorker(1));
            workers.RunFor(300_000);
        });
        steps.Should().HaveCount(3);

        foreach (var (index, backup) in steps.Index())
        {
            // The workers are one step behind if the driver was lost before they got its answer.
            foreach (var real in steps.Skip(index - 1).Select(step => step.Shards[1]))
            {
                cluster = Restore(backup);
                ReportGroup(real.Epoch, real.Replicas);
                Epoch.Should().Be(real.Epoch);

                ReportGroup(Math.Max(real.Epoch, backup.Shards[1].Epoch) + 1, real.Replicas);
                Epoch.Should().Be(cluster.Shard(1).Epoch, "a deletion raises the epoch once more");
            }
        }
    }

    [Fact]
    public void RemovedMemberThatStillRuns_IsNotRouted()
    {
        cluster.Apply(Heartbeat(1, epoch: 1, leader: 0));
        Epoch.Should().Be(RaisedEpoch);

        ReportGroup(3, [4, 2, 3]);

        Epoch.Should().Be(3);
        Route.Targets.Select(worker => worker.Id).Should().BeEquivalentTo([2UL, 3UL]);
    }

    [Fact]
    public void MemberAtAnotherEpoch_IsNoSearchTarget()
    {
        ReportGroup(2, [1, 2, 3, 4]);

        cluster.Apply(Heartbeat(3, epoch: 1));

        Epoch.Should().Be(2);
        Route.Targets.Select(worker => worker.Id).Should().BeEquivalentTo([1UL, 2UL]);
    }

    [Fact]
    public void Split_AfterOrDuringTheBackup_KeepsItsFences()
    {
        var split = new SplittingCluster();
        var steps = RecordEpochs(split.Cluster, () =>
        {
            split.StartPlannedReshapes();
            split.FinishReshape();
        });
        steps.Should().HaveCount(3, "the shard is sealed and then retired");

        foreach (var backup in steps)
        {
            foreach (var fence in steps.Skip(1).Select(step => step.Shards[1].Epoch))
            {
                cluster = Restore(backup);
                ReportGroup(fence, [1, 2, 3]);
                Epoch.Should().Be(cluster.Shard(1).Epoch);
            }
        }
    }

    [Fact]
    public void NewerCollectionOnTheWorkers_DoesNotAffectTheRoute()
    {
        foreach (var id in cluster.Shard(1).Replicas)
        {
            cluster.Apply(Heartbeat(id, epoch: 1) with { RunningShards = [1, 2] });
        }

        Epoch.Should().Be(1);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, RaisedEpoch + (1 << 20))]
    public void BackupTakenDuringTheFreeze_NeedsNewReportsAndKeepsFences(ulong reported, ulong expected)
    {
        ReportGroup(1, [1, 2, 3]);
        cluster = Restore(cluster.Current);
        Epoch.Should().BeGreaterThan(RaisedEpoch);

        ReportGroup(reported, [1, 2, 3]);

        Epoch.Should().Be(expected);
    }

    [Theory]
    [InlineData(Level6.RestoredRoutes, true)]
    [InlineData(Level6.RestoredRoutes - 1, false)]
    public void Snapshot_KeepsTheRouteFromItsLevelOn(int format, bool isKept)
    {
        ReportGroup(1, [1, 2, 3]);
        using var file = new MemoryStream();
        SnapshotCodec.Write(cluster.Current, file, maxFeatureLevel: format);
        file.Position = 0;

        cluster.Machine.Restore(SnapshotCodec.Read(file));

        Epoch.Should().Be(isKept ? 1 : RaisedEpoch);
        cluster.Current.Freeze!.EpochsRaisedBy.HasValue.Should().Be(isKept);
        cluster.Shard(1).ReportedEpochs.HasValue.Should().Be(isKept);
    }

    [Fact]
    public void EarlierLevel_KeepsTheRaisedEpoch()
    {
        cluster = Restore(TestCluster.WithOneShard(3, Level6.RestoredRoutes - 1).Current);

        ReportGroup(1, [1, 2, 3]);

        Epoch.Should().Be(RaisedEpoch);
    }

    [Fact]
    public void DeclaredFreeze_KeepsTheStoredEpoch()
    {
        cluster = lost;
        cluster.Apply(new DeclareRestore(""));

        ReportGroup(3, [2, 3, 4]);

        Epoch.Should().Be(1);
    }

    private static TestCluster Restore(PlacementSnapshot backup)
    {
        var restored = RestoreSteps.CreateCluster(backup.FeatureLevel);
        restored.Restore(backup with { Identity = RestoreSteps.NewIdentity }).Message.Should().BeEmpty();
        return restored;
    }

    // Returns the first state at each of the shard's epochs.
    private static PlacementSnapshot[] RecordEpochs(TestCluster source, Action change)
    {
        List<PlacementSnapshot> states = [source.Current];
        source.OnApplied = _ => states.Add(source.Current);
        change();
        return [.. states.Where(state => state.Shards.ContainsKey(1)).DistinctBy(state => state.Shards[1].Epoch)];
    }

    private static RecordHeartbeat Heartbeat(ulong id, ulong epoch, ulong leader = 1) => TestCluster.Heartbeat(id) with
    {
        RunningShards = [1],
        Leaders = [new ShardLeaderReport(1, leader)],
        Progress = [new ShardProgressReport(1, 5_000, epoch)],
    };

    // The first member leads, and reports last.
    private void ReportGroup(ulong epoch, ImmutableArray<ulong> members)
    {
        foreach (var id in members.Reverse())
        {
            cluster.Apply(Heartbeat(id, epoch, members[0]) with
            {
                Memberships = id == members[0] ? [new ShardMembershipReport(1, 5_000, members)] : [],
            });
        }
    }
}
