using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Health;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Answers;

/// <summary>
/// The messages that operators see while new replicas might be empty. The cluster has four workers and one shard on
/// workers 1, 2 and 3, led by 2.
/// </summary>
public sealed class CopySentencesTests
{
    private const string Advice = "See docs/vectron-workers.md";

    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 });

    public CopySentencesTests()
    {
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Create("docs");
        Report(index: 150);
    }

    [Fact]
    public void Explain_SilentReplicaThatIsKept_DoesNotPromiseAReplacement()
    {
        cluster.Silence(1);
        Report(index: 151, 2, 3);

        var sentences = Explain();

        sentences[^1].Should().StartWith("Worker 1 is silent. The replica on worker 1 stays: ").And.Contain(Advice).And.NotContain("repair starts");
    }

    [Fact]
    public void DownWorkerWithCompleteCopies_AdvisesStartingItOrDeclaringItsDiskLost()
    {
        cluster.MarkDown(1);
        Report(index: 151, 2, 3);

        Explain()[^1].Should().EndWith("Start worker 1 again. If its disk is lost, run vectron-pd worker disk-lost 1.");
        cluster.Do(new RemoveWorker(1)).Message.ToString().Should()
            .Contain("start it again").And.EndWith("vectron-pd worker disk-lost 1");
    }

    [Fact]
    public void StopForecast_ReplicasThatCannotBeReplaced_PromisesNoReplacement()
    {
        var forecast = StopCheck.Of(cluster.Current, [1]);

        forecast.CannotRefill.Should().BeEmpty();
        forecast.Sentences.TakeLast(2).Should().Equal(
            "Shard 1 would never be repaired, because new replicas might be empty: see doctor.",
            "They may stop. To remove them for good, drain them first.");
    }

    [Fact]
    public void ReplicaThatMissedTooManyWrites_IsReported()
    {
        cluster.Current.TextOf("copies").Should().NotContain("might lack vectors");
        cluster.Register(3);
        Report(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        Report(index: 300, 1, 2, 3);

        cluster.Current.TextOf("copies").Should().StartWith(
            "shard 1 has an unverified replica that might lack vectors on worker 3: check it with vectron-pd scrub 'docs', then run vectron-pd worker confirm 3");
        Explain().Should().Contain("Worker 3 (follower) is live. Its copy is unverified and might lack vectors.");
    }

    [Fact]
    public void Progress_WhileMovesAreBlocked_GivesTheReasonAndADocsLink() =>
        MoveProgress.Of(cluster.Current).Describe(cluster.Current).Should().ContainMatch("*might be empty*see docs/vectron-workers.md.");

    private IReadOnlyList<string> Explain() => [.. Explainer.Explain(cluster.Current, cluster.Shard(1)).Sentences];

    private void Report(ulong index, params ulong[] workers)
    {
        foreach (var id in workers.Length == 0 ? OneMove.Members : workers)
        {
            OneMove.Beat(cluster, id, epoch: 1, index);
        }
    }
}
