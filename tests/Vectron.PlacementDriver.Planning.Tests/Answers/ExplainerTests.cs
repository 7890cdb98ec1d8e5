using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

public sealed class ExplainerTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1 });

    public ExplainerTests() => cluster.CreateCollection("docs");

    [Fact]
    public void Explain_ShardThatNeverHadALeader_ReportsThatItWaitsForAnElection()
    {
        var messages = Explain();

        messages[0].Should().Be("Shard 1 of collection 'docs' is at epoch 1 on workers "
            + $"{cluster.Shard(1).Replicas[0]}, {cluster.Shard(1).Replicas[1]} and {cluster.Shard(1).Replicas[2]}, 3 of 3 replicas; no leader was reported yet.");
        messages.Should().Contain("Worker 1 (follower) is live.");
        messages[^1].Should().StartWith("Its members cannot change before it has elected a leader.");
    }

    [Fact]
    public void Explain_HealthyShard_ReportsThatNoMoveIsDue()
    {
        ReportLeader();

        Explain()[^1].Should().Be("No move is due.");
        Explain().Should().Contain("Worker 2 (leader) is live.");
    }

    [Fact]
    public void Explain_SilentLeader_IsNotSaidToLead()
    {
        ReportLeader();
        cluster.MarkUnhealthy(2);

        Explain()[0].Should().EndWith("no leader is known since worker 2 led it.");
        Explain().Should().ContainMatch("Worker 2 (former leader) is silent*");
    }

    [Fact]
    public void Explain_ReplicaOnASilentWorker_ReportsTheSilentWorker()
    {
        ReportLeader();
        cluster.MarkUnhealthy(3);
        ReportLeaderFromWorkers(1, 2);

        Explain().Should().Contain("Worker 3 (follower) is silent: its last heartbeat came 30 s ago.");
        // In "3 already hold it", 3 is a count: all three workers already hold the shard.
        Explain()[^1].Should().Be(
            "Worker 3 is silent. If it does not return, its replica cannot be replaced. No eligible worker: 3 already hold it.");
    }

    [Fact]
    public void Explain_DeadReplicaWithoutATarget_CountsIneligibleWorkersByReason()
    {
        KillWorker3();

        // Here, 3 is a count: all three workers already hold the shard.
        Explain()[^1].Should().Be("No eligible worker: 3 already hold it.");
    }

    [Fact]
    public void Explain_DeadReplica_DescribesThePlannedRepair()
    {
        KillWorker3();
        cluster.Register(4);
        cluster.SendHeartbeat(4);

        var messages = Explain();

        messages[^2].Should().StartWith("A repair of shard 1 from worker 3 to worker 4 is due: ");
        messages[^1].Should().Be("It starts next.");
    }

    [Fact]
    public void Explain_WhilePaused_ReportsThePause()
    {
        KillWorker3();
        cluster.Register(4);
        cluster.SendHeartbeat(4);
        cluster.Apply(new PauseScheduling(SchedulingKind.Repair, ""));

        Explain()[^1].Should().Be("It is waiting because an operator has paused repair.");
    }

    [Fact]
    public void Explain_ThrottledRepairWhileBalancingIsPaused_ReportsTheMoveLimit()
    {
        var (busyCluster, workers) = MoveTestCluster.Create(3, MoveTestCluster.Settings with { MaxMoves = 1 });
        busyCluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        busyCluster.Register(4);
        workers.SendHeartbeat(4);
        busyCluster.MarkDown(3);

        var lastSentences = busyCluster.Current.Shards.Values.Select(shard => ShardExplainer.Explain(busyCluster.Current, shard).Sentences[^1]);

        lastSentences.Should().Contain("It waits until fewer moves are in progress.").And.NotContainMatch("*paused*");
    }

    [Fact]
    public void Explain_WhileFrozen_ReportsTheFreeze()
    {
        cluster.Apply(new DeclareRestore(""));

        Explain()[^1].Should()
            .Be("It is waiting for an operator to unfreeze the cluster: an operator declared the freeze.");
    }

    [Fact]
    public void Explain_DeletedShard_NamesTheWorkersThatHaveNotReleasedIt()
    {
        ReportLeader();
        cluster.DeleteCollection("docs");
        cluster.UnixMs += 10_000;
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 1, 2)] });

        Explain()[^1].Should().StartWith("Its collection was deleted 10 s ago. It is waiting for workers ").And.EndWith(" to acknowledge that.");
    }

    [Fact]
    public void Explain_WorkerThatReportsANewerState_SaysThatItsAssignmentsAreWithheld()
    {
        ReportLeader();

        cluster.Apply(TestCluster.Heartbeat(3) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 1, 2)] });

        AssertAssignmentsAreWithheld(3, "because it reports a state newer than the driver's");
    }

    [Fact]
    public void Explain_HungLeader_ReportsTheReplicaAsHung()
    {
        ReportLeader();

        cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])])).IsAccepted.Should().BeTrue();

        Explain().Should().Contain("Worker 2 (leader) sends heartbeats, but the replica is hung.");
    }

    [Fact]
    public void Explain_WorkerThatRunsAnUnassignedShard_SaysThatItsAssignmentsAreWithheld()
    {
        ReportLeader();
        cluster.Register(4);
        cluster.SendHeartbeat(4);
        cluster.CreateCollection("other");
        var workerId = cluster.Shard(1).Replicas.Except(cluster.Shard(2).Replicas).Single();

        cluster.Apply(TestCluster.Heartbeat(workerId) with { RunningShards = [1, 2] });

        AssertAssignmentsAreWithheld(workerId, "because it runs shard 2, which was never assigned to it");
    }

    [Fact]
    public void Explain_ForAGivenWorker_NamesTheDeciderThatRefuses()
    {
        ReportLeader();
        cluster.Register(4);

        var joiningExplanation = ShardExplainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(4));
        cluster.SendHeartbeat(4);
        cluster.Apply(new DrainWorker(4));
        var drainingExplanation = ShardExplainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(4));
        var memberExplanation = ShardExplainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(1));

        joiningExplanation.Sentences[^1].Should().StartWith("Not on worker 4: ");
        joiningExplanation.Decisions.Should().Contain(decision => decision.Verdict == Verdict.No);
        drainingExplanation.Sentences[^1].Should().StartWith("Not on worker 4: ").And.Contain("drain");
        memberExplanation.Sentences[^1].Should().Be("Worker 1 has the shard in its assignment list.");
        memberExplanation.Decisions.Should().BeEmpty();
    }

    private void AssertAssignmentsAreWithheld(ulong workerId, string reason)
    {
        Explain().Should().ContainSingle(sentence => sentence.EndsWith($" It gets no assignment list, {reason}."))
            .Which.Should().StartWith($"Worker {workerId} ");
        ShardExplainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(workerId)).Sentences[^1]
            .Should().Be($"Worker {workerId} should hold the shard, but gets no assignment list, {reason}.");
    }

    private void ReportLeader()
    {
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, 2)] });
        }
    }

    private void KillWorker3()
    {
        ReportLeader();
        cluster.MarkDown(3);
        ReportLeaderFromWorkers(1, 2);
    }

    private void ReportLeaderFromWorkers(params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, 2)] });
        }
    }

    private IReadOnlyList<string> Explain() => [.. ShardExplainer.Explain(cluster.Current, cluster.Shard(1)).Sentences];
}
