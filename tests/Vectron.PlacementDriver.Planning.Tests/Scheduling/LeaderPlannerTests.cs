using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests leader balancing among workers that support leadership transfer.</summary>
public sealed class LeaderPlannerTests
{
    [Fact]
    public void Leaders_WithLeadershipTransfer_AreBalanced()
    {
        var (cluster, workers) = CreateCluster(WorkerCapability.LeaderTransfer);
        CountShardsLedBy(cluster, 1).Should().Be(9, "the member with the lowest id leads each group at first");

        workers.RunFor(600_000);

        new[] { CountShardsLedBy(cluster, 1), CountShardsLedBy(cluster, 2), CountShardsLedBy(cluster, 3) }.Should().Equal(3, 3, 3);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.PreferredLeaderId == 0 && shard.Epoch == 1);
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    public void SixtyLeaders_OnOneWorker_AreHandedOverTenAtATime()
    {
        var (cluster, workers) = CreateCluster(60, WorkerCapability.LeaderTransfer);
        cluster.Current.Shards.Values.Count(shard => shard.PreferredLeaderId != 0).Should().Be(10);

        workers.RunFor(60_000);

        new ulong[] { 1, 2, 3 }.Select(id => CountShardsLedBy(cluster, id)).Should().Equal(20, 20, 20);
    }

    [Fact]
    public void ShardsOfASplit_KeepTheirLeaders()
    {
        var state = CreateCluster(60, WorkerCapability.LeaderTransfer).Item1.Current;

        LeaderPlanner.Plan(WithReshapeId(0)).Should().NotBeEmpty();
        LeaderPlanner.Plan(WithReshapeId(1)).Should().BeEmpty();

        PlacementSnapshot WithReshapeId(ulong id) => state.Shards.Values.Aggregate(state, (result, shard) => result with
        {
            Shards = result.Shards.SetItem(shard.Id, shard with { ReshapeId = id, PreferredLeaderId = 0 }),
        });
    }

    [Fact]
    public void SuspectWorker_LosesItsPreferencesAtOnce_AndGetsNoNewOnes()
    {
        var (cluster, _) = CreateCluster(60, WorkerCapability.LeaderTransfer);
        cluster.Current.Shards.Values.Should().Contain(shard => shard.PreferredLeaderId == 2);

        cluster.Apply(new MarkWorkersSuspect([new(2, cluster.UnixMs)]));

        cluster.Current.Shards.Values.Should().NotContain(shard => shard.PreferredLeaderId == 2);
        LeaderPlanner.Plan(cluster.Current).Should().NotBeEmpty().And.NotContain(each => each.LeaderId == 2);
    }

    [Fact]
    public void Leaders_WithoutLeadershipTransfer_DoNotMove()
    {
        var (cluster, workers) = CreateCluster();

        workers.RunFor(600_000);

        CountShardsLedBy(cluster, 1).Should().Be(9);
        LeaderPlanner.Plan(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Plan_WithReplicasThatMightBeEmpty_GivesLeadershipOnlyToCompleteReplicas()
    {
        var (cluster, _) = CreateCluster(WorkerCapability.LeaderTransfer);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        SetCompleteCopies(cluster, 1, 3);

        LeaderPlanner.Plan(cluster.Current).Should().NotBeEmpty().And.OnlyContain(preference => preference.LeaderId == 3);
    }

    [Fact]
    public void Plan_GivesNoLeadershipToAReplicaThatNamesNoLeader()
    {
        var (cluster, _) = CreateCluster(WorkerCapability.LeaderTransfer);
        SetCompleteCopies(cluster, 1, 2, 3);

        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [.. cluster.Worker(2).Shards] });

        LeaderPlanner.Plan(cluster.Current).Should().NotBeEmpty().And.OnlyContain(preference => preference.LeaderId == 3);
    }

    [Fact]
    public void Plan_LeaderMightBeEmpty_TransfersLeadershipRegardlessOfBalance()
    {
        var (cluster, _) = CreateCluster(1, WorkerCapability.LeaderTransfer);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        LeaderPlanner.Plan(cluster.Current).Should().BeEmpty("a cluster with one shard has no leaders to balance");

        SetCompleteCopies(cluster, 2, 3);

        LeaderPlanner.Plan(cluster.Current).Should().ContainSingle();
    }

    [Fact]
    public void Plan_PreferredLeaderHangs_ChoosesAnotherReplica()
    {
        var (cluster, _) = CreateCluster(1, WorkerCapability.LeaderTransfer);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        SetCompleteCopies(cluster, 2, 3);
        var preference = LeaderPlanner.Plan(cluster.Current).Should().ContainSingle().Subject;
        cluster.Apply(new PreferLeaders([preference]));

        cluster.Apply(new MarkHungReplicas([new HungReplicas(preference.LeaderId, [1])]));

        cluster.Apply(new PreferLeaders(LeaderPlanner.Plan(cluster.Current)));
        cluster.Shard(1).PreferredLeaderId.Should().Be(0, "a hung replica would never take over as leader");
        LeaderPlanner.Plan(cluster.Current).Should().ContainSingle().Which.LeaderId.Should().NotBe(preference.LeaderId);
    }

    private static void SetCompleteCopies(TestCluster cluster, params ulong[] workerIds)
    {
        foreach (var shard in cluster.Current.Shards.Values.ToArray())
        {
            cluster.SetShard(shard with { PreferredLeaderId = 0 });
            cluster.SetReasons(shard.Id, CopyReason.Gap, [.. shard.Replicas.Except(workerIds)]);
        }
    }

    private static (TestCluster Cluster, SimulatedWorkers Workers) CreateCluster(params string[] capabilities) => CreateCluster(9, capabilities);

    private static (TestCluster Cluster, SimulatedWorkers Workers) CreateCluster(int shardCount, params string[] capabilities)
    {
        var cluster = TestCluster.WithWorkers(0, MoveTestCluster.Settings with { ShardsPerCollection = shardCount });
        for (var number = 1; number <= 3; number++)
        {
            cluster.Register(number, "", capabilities);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        var workers = new SimulatedWorkers(cluster);
        workers.RunFor(10_000);
        return (cluster, workers);
    }

    private static int CountShardsLedBy(TestCluster cluster, ulong worker) =>
        cluster.Current.Shards.Values.Count(shard => shard.LeaderId == worker);
}
