using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using static Vectron.PlacementDriver.Testing.States.ImportSamples;

namespace Vectron.PlacementDriver.StateMachine.Tests.Restoring;

/// <summary>Rerankers register by themselves, so they reach an empty cluster before a restore or import does.</summary>
public sealed class EarlyRerankerTests
{
    private const int Level = 7;

    [Theory]
    [InlineData(Level - 1, false)]
    [InlineData(Level, true)]
    public void RestoreAndImport_AfterARerankerRegistered_AreAcceptedFromLevel7On(int level, bool isAccepted)
    {
        foreach (var command in new Command[] { new BeginRestore(""), ValidImport })
        {
            var cluster = CreateCluster(level, "b:1");

            (RestoreRule.FindObstacle(cluster.Current) is null).Should().Be(isAccepted);
            cluster.Apply(command).IsAccepted.Should().Be(isAccepted);
        }
    }

    [Theory]
    [InlineData(FeatureLevels.First)]
    [InlineData(Level)]
    public void Restore_BackupOfAnyLevel_DropsOnlyRerankersWhoseIdsWereGivenOut(int backupLevel)
    {
        var cluster = CreateCluster(Level, "b:1");

        cluster.Restore(CreateCluster(backupLevel, "a:1", "b:1", "c:1").Current).IsAccepted.Should().BeTrue();

        AssertOnlyTheFirstWasDropped(cluster);
    }

    [Fact]
    public void Import_DropsOnlyRerankersWhoseIdsWereGivenOut()
    {
        var cluster = CreateCluster(Level, "b:1");

        cluster.Apply(ValidImport with { Rerankers = [new(1, "a:1"), new(2, "b:1"), new(3, "c:1")] });

        AssertOnlyTheFirstWasDropped(cluster);
    }

    [Theory]
    [InlineData(Level - 1, true)]
    [InlineData(Level, false)]
    public void Register_BetweenThePartsOfAnImport_IsRefusedFromLevel7On(int level, bool isAccepted)
    {
        var cluster = CreateCluster(level);
        cluster.Apply(ValidImport with { Parts = 2 });

        Register(cluster, "b:1").IsAccepted.Should().Be(isAccepted);
    }

    [Fact]
    public void Import_RepeatedBelowLevel7_KeepsARerankerWhoseIdWasGivenOut()
    {
        var cluster = CreateCluster(Level - 1);
        cluster.Apply(ValidImport with { Parts = 2 });
        Register(cluster, "b:1").Id.Should().Be(1);

        cluster.Apply(ValidImport with { Rerankers = [new(1, "a:1")] });

        cluster.Current.Rerankers.Values.Should().ContainSingle().Which.GrpcAddress.Should().Be("a:1");
    }

    private static void AssertOnlyTheFirstWasDropped(TestCluster cluster)
    {
        cluster.Current.Rerankers.Keys.Should().Equal(2UL, 3UL);
        cluster.Apply(new RecordRerankerHeartbeat(1, WorkerLoad.None)).Reason.Should().Be(RejectionReason.NotFound);
        Register(cluster, "b:1").Id.Should().Be(2);
        Register(cluster, "a:1").Id.Should().BeGreaterThan(3);
    }

    private static TestCluster CreateCluster(int level, params string[] rerankerAddresses)
    {
        var cluster = RestoreSteps.CreateCluster(level);
        foreach (var address in rerankerAddresses)
        {
            Register(cluster, address).IsAccepted.Should().BeTrue();
        }

        return cluster;
    }

    private static CommandOutcome Register(TestCluster cluster, string address) =>
        cluster.Apply(new RegisterReranker(address, [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")));
}
