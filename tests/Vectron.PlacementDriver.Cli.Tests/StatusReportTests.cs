using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

public sealed class StatusReportTests
{
    [Fact]
    public void Report_WithFindings_KeepsSeveritiesAndListsAProblemOnlyIfItDegradesTheCluster()
    {
        var report = StatusReport.Of(CreateResponse(new ClusterHealth
        {
            Degraded = true,
            Findings =
            {
                new HealthFinding { Severity = "error", Problem = "shard 1 is at risk" },
                new HealthFinding { Severity = "warning", Problem = "shard 1 has too few replicas", Degrades = true },
            },
        }));

        report.Health.Should().Be("degraded");
        report.Problems.Should().Equal("shard 1 has too few replicas");
        report.Findings.Select(finding => finding.Severity).Should().Equal("error", "warning");
    }

    [Fact]
    public void Report_WithOnlyWarnings_IsHealthy()
    {
        var report = StatusReport.Of(CreateResponse(new ClusterHealth { Findings = { new HealthFinding { Problem = "no spare worker" } } }));

        (report.Health, report.Problems.Length, report.Findings.Length).Should().Be(("healthy", 0, 1));
    }

    [Fact]
    public void Report_FromAnOlderNodeVersion_ShowsUnknownHealth()
    {
        var report = StatusReport.Of(CreateResponse(health: null));

        (report.Health, report.ExitCode).Should().Be(("unknown", ExitCode.Done));
        report.Findings.Should().ContainSingle().Which.What.Should().Contain("too old");
    }

    [Fact]
    public void Report_FromAFrozenClusterOfAnOlderVersion_IsDegraded()
    {
        var response = CreateResponse(health: null);
        response.Frozen = "it was restored from a backup";
        response.Nodes.Add(new NodeStatus { NodeId = 2, Member = true, Problem = "does not answer" });

        var report = StatusReport.Of(response);

        report.Health.Should().Be("degraded");
        report.Problems.Should().HaveCount(2);
        report.Problems[0].Should().Contain("frozen").And.Contain("it was restored from a backup");
    }

    [Fact]
    public void Report_FromTheLocalStateOfOneNode_WarnsThatStateMayBeOutdated()
    {
        var localStatus = new GetClusterStatusResponse { Counts = new ClusterCounts(), Nodes = { new NodeStatus { NodeId = 1, Member = true } } };

        var report = StatusReport.Of(localStatus, readFailure: "no leader is known");

        report.Health.Should().Be("unavailable");
        report.Problems[0].Should().Contain("may be outdated").And.EndWith("no leader is known");
    }

    [Fact]
    public void Report_FromTheFirstRelease_HasFeatureLevel1AndNoPerNodeLevels()
    {
        var response = new GetClusterStatusResponse { Counts = new ClusterCounts(), Nodes = { new NodeStatus { NodeId = 1, Member = true } } };

        StatusReport.Of(response).FeatureLevel.Should().Be(1);
        MembersReport.Of(response).Nodes[0].MaxFeatureLevel.Should().BeNull();
    }

    private static GetClusterStatusResponse CreateResponse(ClusterHealth? health) => new() { Counts = new ClusterCounts(), Health = health };
}
