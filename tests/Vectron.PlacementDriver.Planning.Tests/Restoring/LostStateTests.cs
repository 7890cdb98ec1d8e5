using System.Text;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Planning.Tests.Restoring;

/// <summary>What operators are told when workers know more than the driver.</summary>
public sealed class LostStateTests
{
    private const string Problem = "workers belong to a state that these nodes lack";

    [Theory]
    [InlineData(FeatureLevels.First)]
    [InlineData(FeatureLevels.Newest)]
    public void EmptyNodes_WithRunningWorkers_AdviseARestore(int featureLevel)
    {
        var cluster = RestoreSteps.CreateCluster(featureLevel);
        GetAdvice(cluster).Should().Equal(ReplicaAdvice.FirstWorkers);

        cluster.SendHeartbeat(3);

        HealthReport.Of(cluster.Current).Findings.Should().NotBeEmpty().And.AllSatisfy(finding =>
        {
            finding.Problem.Should().Contain(Problem);
            finding.Advice.Should().Contain("vectron-pd restore").And.NotContainAny("freeze", "start workers");
        });

        var backup = TestCluster.WithOneShard(3, featureLevel).Current with { Identity = RestoreSteps.NewIdentity };
        cluster.Restore(backup).Message.Should().BeEmpty();
        GetAdvice(cluster).Should().NotContainMatch("*vectron-pd restore*");
    }

    [Fact]
    public void FreezeOfEmptyNodes_IsRewordedButStoredAsReleased()
    {
        var cluster = RestoreSteps.CreateCluster(FeatureLevels.First);

        cluster.SendHeartbeat(3);

        LostState.DescribeFreeze(cluster.Current).Should().ContainAll(Problem, "vectron-pd restore");
        cluster.CreateCollection("docs").Message.Should().EndWith(Problem);
        cluster.Current.History.Entries.Last().Text.Should().EndWith(Problem);
        Encoding.UTF8.GetString(RestoreSteps.Serialize(cluster.Current))
            .Should().Contain("it is older than the world").And.NotContain(Problem);
    }

    [Fact]
    public void Stranger_InAClusterWithWorkers_IsNoReasonToRestore()
    {
        var cluster = TestCluster.WithWorkers(1);

        cluster.SendHeartbeat(3);

        GetAdvice(cluster).Should().NotContainMatch("*restore*");
    }

    [Fact]
    public void FreezeDeclare_IsAdvisedOnlyUntilTheClusterIsFrozen()
    {
        var cluster = TestCluster.WithWorkers(3);
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [77] });
        GetAdvice(cluster).Should().ContainMatch("*freeze declare*");

        cluster.Apply(new DeclareRestore(""));

        GetAdvice(cluster).Should().NotContainMatch("*freeze declare*").And.ContainMatch("*restore a newer backup*");
    }

    private static IEnumerable<string> GetAdvice(TestCluster cluster) =>
        HealthReport.Of(cluster.Current).Findings.Select(finding => finding.Advice);
}
