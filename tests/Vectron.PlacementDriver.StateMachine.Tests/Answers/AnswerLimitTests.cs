using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Answers;

/// <summary>The lists of workers, rerankers and collections stay short enough for clients.</summary>
public sealed class AnswerLimitTests
{
    private const int Full = AnswerLimit.GrowthBytes;

    [Theory]
    [InlineData("worker")]
    [InlineData("reranker")]
    [InlineData("collection")]
    public void NewEntry_IsAcceptedOnlyIfItFits(string kind)
    {
        var probe = CreateCluster(listBytes: 0);
        probe.Apply(CreateEntry(kind));
        var (workerBytes, rerankerBytes, collectionBytes) = probe.Current.ListSizes;
        var entryBytes = workerBytes + rerankerBytes + collectionBytes;

        var refusal = CreateCluster(Full - entryBytes + 1).Apply(CreateEntry(kind));

        CreateCluster(Full - entryBytes).Apply(CreateEntry(kind)).IsAccepted.Should().BeTrue();
        refusal.Reason.Should().Be(RejectionReason.LimitReached);
        refusal.Message.ToString().Should().Contain(kind).And.Contain("longer than clients accept");
    }

    [Theory]
    [InlineData("worker")]
    [InlineData("reranker")]
    [InlineData("collection")]
    public void NewEntry_InAnOldLog_IsAccepted(string kind) =>
        CreateCluster(Full, Level12.AnswerLimits - 1).Apply(CreateEntry(kind)).IsAccepted.Should().BeTrue();

    [Theory]
    [InlineData("worker", "max_workers", 60_000)]
    [InlineData("reranker", "max_workers", 60_000)]
    [InlineData("collection", "max_collections", 40_000)]
    public void DoubledSetting_DoublesTheLimit(string kind, string setting, int value)
    {
        TestCluster[] clusters = [CreateCluster((2 * Full) - 1_000), CreateCluster(2 * Full)];
        Array.ForEach(clusters, cluster => cluster.Apply(new UpdateSettings([new SettingValue(setting, value)])));

        var outcomes = Array.ConvertAll(clusters, cluster => cluster.Apply(CreateEntry(kind)).IsAccepted);

        outcomes.Should().Equal(true, false);
    }

    [Fact]
    public void KnownWorker_RegistersAgainWithALongerAddress_AlthoughTheListIsFull()
    {
        var cluster = CreateCluster(Full);

        var outcome = cluster.Apply(TestCluster.Registration(1) with { GrpcAddress = new string('w', 250) + ":1" });

        outcome.Id.Should().Be(1);
        cluster.Current.ListSizes.WorkerBytes.Should().BeGreaterThan(Full);
    }

    [Fact]
    public void Health_WarnsBeforeAListIsFull()
    {
        CreateCluster(Full * 79L / 100).Current.GetFinding("limits").Should().BeNull();
        CreateCluster(Full * 81L / 100).Current.GetFinding("limits")!.Problem
            .Should().Match("the list of workers takes 8? % of the 4 MiB*");
    }

    private static TestCluster CreateCluster(long listBytes, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = TestCluster.WithWorkers(3, featureLevel: featureLevel);
        cluster.Machine.Restore(cluster.Current with { ListSizes = new(listBytes, listBytes, listBytes) });
        return cluster;
    }

    private static Command CreateEntry(string kind) => kind switch
    {
        "worker" => TestCluster.Registration(4),
        "reranker" => new RegisterReranker("reranker:1", [], new(0, 0, 0), new("", "", "")),
        _ => new CreateCollection("docs", 4, Distance.Cosine),
    };
}
