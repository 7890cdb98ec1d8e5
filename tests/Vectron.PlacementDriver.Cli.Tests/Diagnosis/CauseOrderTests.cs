using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Cli.Tests.Diagnosis.FindingNotation;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class CauseOrderTests
{
    [Theory]
    [InlineData("no-answer leader node-down#2 node-down#3", "node-down#2 node-down#3 no-answer leader")]
    [InlineData("leader node-directory#2 certificate#3", "node-directory#2 certificate#3 leader")]
    [InlineData("node-down#2 node-overloaded?#2", "node-overloaded?#2 node-down#2")]
    [InlineData("node-down#2 node-overloaded?#3", "node-down#2 node-overloaded?#3")]
    [InlineData("lag?#2 disk-slow?#2", "disk-slow?#2 lag?#2")]
    [InlineData("last-copy~1 worker-down@1 shards-at-risk~1", "worker-down@1 last-copy~1 shards-at-risk~1")]
    [InlineData("shards-at-risk~1 worker-retired?@1", "worker-retired?@1 shards-at-risk~1")]
    [InlineData("shards-leaderless~1 worker-down?@2", "shards-leaderless~1 worker-down?@2")]
    [InlineData("certificate shards-no-majority", "shards-no-majority certificate")]
    [InlineData("node-count? host-spread? worker-unsteady?@1", "worker-unsteady?@1 node-count? host-spread?")]
    public void Findings_FollowTheirCauses_AndOtherwiseKeepTheWorstFirst(string found, string expected)
    {
        var health = new ClusterHealth { Findings = { found.Split(' ').Select(Parse) } };

        ClusterVerdict.GetFindings(health).Select(finding => finding.Problem).Should().Equal(expected.Split(' '));
    }

    [Fact]
    public void Causes_AndTheirSymptoms_AreNeitherLostNorRepeated()
    {
        string[] checks = [.. NodeCheckerList.CheckNames, .. Planning.Diagnosis.HealthReport.CheckNames];
        var health = new ClusterHealth { Findings = { checks.Select(check => Parse($"{check}#1")) } };

        ClusterVerdict.GetFindings(health).Select(finding => finding.Check).Should().BeEquivalentTo(checks);
    }
}
