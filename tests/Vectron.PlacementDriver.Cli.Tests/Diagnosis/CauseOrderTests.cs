using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class CauseOrderTests
{
    // A finding is the name of its check. "?" makes it a warning, and "@" gives its node.
    [Theory]
    [InlineData("no-answer leader node-down@2 node-down@3", "node-down@2 node-down@3 no-answer leader")]
    [InlineData("leader node-directory@2 certificate@3", "node-directory@2 certificate@3 leader")]
    [InlineData("node-down@2 node-overloaded?@2", "node-overloaded?@2 node-down@2")]
    [InlineData("node-down@2 node-overloaded?@3", "node-down@2 node-overloaded?@3")]
    [InlineData("lag?@2 disk-slow?@2", "disk-slow?@2 lag?@2")]
    [InlineData("shards-leaderless worker-down shards-at-risk", "worker-down shards-leaderless shards-at-risk")]
    [InlineData("shards-at-risk worker-retired?", "worker-retired? shards-at-risk")]
    [InlineData("shards-leaderless worker-down?", "shards-leaderless worker-down?")]
    [InlineData("certificate shards-no-majority", "shards-no-majority certificate")]
    public void Findings_FollowTheirCauses_AndOtherwiseKeepTheWorstFirst(string found, string expected)
    {
        var health = new ClusterHealth { Findings = { found.Split(' ').Select(Parse) } };

        ClusterVerdict.GetFindings(health).Select(finding => finding.Problem).Should().Equal(expected.Split(' '));
    }

    [Fact]
    public void Causes_AndTheirSymptoms_AreNeitherLostNorRepeated()
    {
        string[] checks = [.. NodeCheckerList.CheckNames, .. Domain.Health.HealthReport.CheckNames];
        var health = new ClusterHealth { Findings = { checks.Select(check => Parse($"{check}@1")) } };

        ClusterVerdict.GetFindings(health).Select(finding => finding.Check).Should().BeEquivalentTo(checks);
    }

    private static HealthFinding Parse(string text)
    {
        var parts = text.Split('@');
        var nodeIds = parts[1..].Select(ulong.Parse);
        var finding = Findings.Create(isError: !parts[0].EndsWith('?'), text, advice: "", nodeIds);
        finding.Check = parts[0].TrimEnd('?');
        return finding;
    }
}
