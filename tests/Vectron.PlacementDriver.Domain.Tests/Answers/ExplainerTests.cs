using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Answers;

public sealed class ExplainerTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1 });

    public ExplainerTests() => cluster.Create("docs");

    [Fact]
    public void Explain_ShardThatNeverHadALeader_WaitsForItsFirstLeader()
    {
        var sentences = Explain();

        sentences[0].Should().Be("Shard 1 of collection 'docs' is at epoch 1 on workers "
            + $"{cluster.Shard(1).Replicas[0]}, {cluster.Shard(1).Replicas[1]} and {cluster.Shard(1).Replicas[2]}, 3 of 3 replicas; no leader was reported yet.");
        sentences.Should().Contain("Worker 1 (follower) is live.");
        sentences[^1].Should().StartWith("Its members cannot change before it has elected a leader.");
    }

    [Fact]
    public void Explain_HealthyShard_WaitsForNothing()
    {
        ReportLeader();

        Explain()[^1].Should().Be("No move is due.");
        Explain().Should().Contain("Worker 2 (leader) is live.");
    }

    [Fact]
    public void Explain_SilentReplica_WaitsForThatReplica()
    {
        ReportLeader();
        cluster.Silence(3);
        ReportLeader(1, 2);

        Explain().Should().Contain("Worker 3 (follower) is silent: its last heartbeat came 30 s ago.");
        Explain()[^1].Should().Be(
            "Worker 3 is silent. If it does not return, its replica cannot be replaced. No eligible worker: 3 already hold it.");
    }

    [Fact]
    public void Explain_DeadReplicaWithoutATarget_CountsIneligibleWorkersByReason()
    {
        KillWorker3();

        Explain()[^1].Should().Be("No eligible worker: 3 already hold it.");
    }

    [Fact]
    public void Explain_DeadReplica_DescribesThePlannedRepair()
    {
        KillWorker3();
        cluster.Register(4);
        cluster.Beat(4);

        var sentences = Explain();

        sentences[^2].Should().StartWith("A repair of shard 1 from worker 3 to worker 4 is due: ");
        sentences[^1].Should().Be("It starts next.");
    }

    [Fact]
    public void Explain_WhilePaused_ReportsThePause()
    {
        KillWorker3();
        cluster.Register(4);
        cluster.Beat(4);
        cluster.Do(new PauseScheduling(SchedulingKind.Repair, ""));

        Explain()[^1].Should().Be("It waits: an operator has paused repair.");
    }

    [Fact]
    public void Explain_WhileFrozen_ReportsTheFreeze()
    {
        cluster.Do(new DeclareRestore(""));

        Explain()[^1].Should().Be("It is waiting for an operator to unfreeze the cluster: it was restored from a backup.");
    }

    [Fact]
    public void Explain_DeletedShard_NamesTheWorkersThatHaveNotReleasedIt()
    {
        ReportLeader();
        cluster.Delete("docs");
        cluster.UnixMs += 10_000;
        cluster.Do(TestCluster.Heartbeat(1) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 1, 2)] });

        Explain()[^1].Should().StartWith("Its collection was deleted 10 s ago. It waits for workers ").And.EndWith(" to acknowledge that.");
    }

    [Fact]
    public void Explain_WorkerThatReportsANewerState_SaysThatItsListIsWithheld()
    {
        ReportLeader();

        cluster.Do(TestCluster.Heartbeat(3) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 1, 2)] });

        ShouldGetNoList(3, "because it reports a state newer than the driver's");
    }

    [Fact]
    public void Explain_HungLeader_DoesNotClaimThatItServes()
    {
        ReportLeader();

        cluster.Do(new MarkHungReplicas([new HungReplicas(2, [1])])).IsAccepted.Should().BeTrue();

        Explain().Should().Contain("Worker 2 (leader) sends heartbeats, but the replica is hung.");
    }

    [Fact]
    public void Explain_WorkerThatRunsAnUnassignedShard_SaysThatItsListIsWithheld()
    {
        ReportLeader();
        cluster.Register(4);
        cluster.Beat(4);
        cluster.Create("other");
        var worker = cluster.Shard(1).Replicas.Except(cluster.Shard(2).Replicas).Single();

        cluster.Do(TestCluster.Heartbeat(worker) with { RunningShards = [1, 2] });

        ShouldGetNoList(worker, "because it runs shard 2, which was never given to it");
    }

    [Fact]
    public void Explain_ForAGivenWorker_NamesTheDeciderThatRefuses()
    {
        ReportLeader();
        cluster.Register(4);

        var joining = Explainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(4));
        cluster.Beat(4);
        cluster.Do(new DrainWorker(4));
        var draining = Explainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(4));
        var member = Explainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(1));

        joining.Sentences[^1].Should().StartWith("Not on worker 4: ");
        joining.Decisions.Should().Contain(decision => decision.Verdict == Verdict.No);
        draining.Sentences[^1].Should().StartWith("Not on worker 4: ").And.Contain("drain");
        member.Sentences[^1].Should().Be("Worker 1 has the shard in its assignment list.");
        member.Decisions.Should().BeEmpty();
    }

    private void ShouldGetNoList(ulong worker, string reason)
    {
        Explain().Should().ContainSingle(sentence => sentence.EndsWith($" It gets no assignment list, {reason}."))
            .Which.Should().StartWith($"Worker {worker} ");
        Explainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(worker)).Sentences[^1]
            .Should().Be($"Worker {worker} should hold the shard, but gets no assignment list, {reason}.");
    }

    private void ReportLeader()
    {
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            cluster.Do(TestCluster.Heartbeat(id) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, 2)] });
        }
    }

    private void KillWorker3()
    {
        ReportLeader();
        cluster.MarkDown(3);
        ReportLeader(1, 2);
    }

    private void ReportLeader(params ulong[] workers)
    {
        foreach (var id in workers)
        {
            cluster.Do(TestCluster.Heartbeat(id) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, 2)] });
        }
    }

    private IReadOnlyList<string> Explain() => [.. Explainer.Explain(cluster.Current, cluster.Shard(1)).Sentences];
}
