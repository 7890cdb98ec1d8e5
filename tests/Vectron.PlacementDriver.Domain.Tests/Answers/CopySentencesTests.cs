using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;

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

        sentences[^2].Should().Be("It waits for worker 1 to run it again.");
        sentences[^1].Should().StartWith("However long that takes, the replica on worker 1 stays: ").And.EndWith(Advice + ".");
    }

    [Fact]
    public void DownWorkerWithCompleteCopies_AdviceIsToStartItOrDeclareItsDiskLost()
    {
        cluster.MarkDown(1);
        Report(index: 151, 2, 3);

        Explain()[^1].Should().Be("Start worker 1 again; if its disk is lost for good, say so: vectron-pd worker disk-lost 1.");
        cluster.Do(new RemoveWorker(1)).Message.ToString().Should()
            .Contain("start it again").And.EndWith("vectron-pd worker disk-lost 1");
    }

    [Fact]
    public void StopForecast_ReplicasThatCannotBeReplaced_PromisesNoReplacement()
    {
        var forecast = StopCheck.Of(cluster.Current, [1]);

        forecast.CannotRefill.Should().BeEmpty();
        forecast.Sentences.TakeLast(2).Should().Equal(
            "Shard 1 would get no other replicas, however long they stayed away, because new ones might be empty: see doctor.",
            "They may stop. To take them away for good drain them first.");
    }

    [Fact]
    public void ReplicaThatMissedTooManyWrites_IsReported()
    {
        CopySentences.Of(cluster.Current).Should().NotContain("might lack vectors");
        cluster.Register(3);
        Report(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        Report(index: 300, 1, 2, 3);

        CopySentences.Of(cluster.Current).Should().StartWith(
            "1 shard has a replica that might lack vectors, such as shard 1 on worker 3. Check it with vectron-pd scrub 'docs', then run vectron-pd worker confirm 3.");
        Explain().Should().Contain("Worker 3 follows and serves; it might lack vectors, so requests go to others as long as there are complete replicas.");
    }

    [Fact]
    public void Progress_WhileMovesAreBlocked_GivesTheReasonAndADocsLink() =>
        MoveProgress.Of(cluster.Current).Describe(cluster.Current)[^1].Should().Contain("might be empty").And.EndWith(Advice + ".");

    private IReadOnlyList<string> Explain() => [.. Explainer.Explain(cluster.Current, cluster.Shard(1)).Sentences];

    private void Report(ulong index, params ulong[] workers)
    {
        foreach (var id in workers.Length == 0 ? OneMove.Members : workers)
        {
            OneMove.Beat(cluster, id, epoch: 1, index);
        }
    }
}
