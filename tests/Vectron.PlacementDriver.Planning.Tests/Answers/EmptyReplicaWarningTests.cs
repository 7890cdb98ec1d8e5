using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

/// <summary>
/// Tests the messages that operators see when moves are blocked because a new replica might not receive the existing
/// vectors. The cluster has four workers. Its only shard is on workers 1, 2 and 3, and worker 2 is the shard's leader.
/// </summary>
public sealed class EmptyReplicaWarningTests
{
    private const string DocsLink = "See docs/appendices/vectron-workers.md";

    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 });

    public EmptyReplicaWarningTests()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.CreateCollection("docs");
        SendHeartbeats(appliedIndex: 150);
    }

    [Fact]
    public void Explain_ReplicaOnASilentWorker_DoesNotPromiseAReplacement()
    {
        cluster.MarkUnhealthy(1);
        SendHeartbeats(appliedIndex: 151, 2, 3);

        var messages = Explain();

        messages[^1].Should().StartWith("Worker 1 is silent. The replica on worker 1 stays: ").And.Contain(DocsLink).And.NotContain("repair starts");
    }

    [Fact]
    public void Explain_DownWorkerWithCompleteCopies_AdvisesRestartingItOrDeclaringItsDiskLost()
    {
        cluster.MarkDown(1);
        SendHeartbeats(appliedIndex: 151, 2, 3);

        Explain()[^1].Should()
            .EndWith("Bring worker 1 back. If its disk is lost, run 'vectron-pd worker disk-lost 1'.");
        cluster.Apply(new RemoveWorker(1)).Message.ToString().Should()
            .Contain("Bring the worker back").And.EndWith("'vectron-pd worker disk-lost 1'");
    }

    [Fact]
    public void StopForecast_ReplicasThatCannotBeReplaced_PromisesNoReplacement()
    {
        var forecast = StopForecaster.Forecast(cluster.Current, [1]);

        forecast.UnrepairableShards.Should().BeEmpty();
        forecast.Sentences.TakeLast(2).Should().Equal(
            "Shard 1 would never be repaired, because new replicas might be empty; run 'vectron-pd doctor' for details.",
            "The selected workers may stop. Keep their disks: they cannot be drained, because new replicas might be empty.");
    }

    [Fact]
    public void Replica_ThatMissedTooManyWrites_IsReportedAsUnverified()
    {
        cluster.Current.GetFindingsText("copies").Should().NotContain("might lack vectors");
        SendHeartbeats(appliedIndex: 300, 1, 2);
        cluster.Register(3);
        cluster.UnixMs += 10_000;
        SendHeartbeats(appliedIndex: 300, 1, 2, 3);

        cluster.Current.GetFindingsText("copies").Should().StartWith(
            "shard 1 has an unverified replica that might lack vectors (on worker 3): check collection 'docs' with 'vectron-pd scrub', then run 'vectron-pd worker confirm 3'");
        Explain().Should().Contain(
            "Worker 3 (follower) is live. Its copy is unverified and might lack vectors: it may have missed writes.");
    }

    [Fact]
    public void Progress_WhileMovesAreBlocked_GivesTheReasonAndADocsLink() =>
        MoveProgress.Of(cluster.Current).Describe(cluster.Current).Should()
            .ContainMatch("*might be empty*see docs/appendices/vectron-workers.md.");

    private IReadOnlyList<string> Explain() => [.. ShardExplainer.Explain(cluster.Current, cluster.Shard(1)).Sentences];

    private void SendHeartbeats(ulong appliedIndex, params ulong[] workerIds)
    {
        foreach (var id in workerIds.Length == 0 ? MoveScenario.InitialMembers : workerIds)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, appliedIndex);
        }
    }
}
