using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;
using static Vectron.PlacementDriver.Cli.Tests.Diagnosis.DoctorSamples;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class StatusReportTests
{
    [Fact]
    public void Report_FromACurrentNode_ShowsItsVerdictAndRunsNoChecks()
    {
        var report = CreateReport(new ClusterHealth { Status = "healthy" }, variant: "down");

        (report.Health, report.Findings.Length).Should().Be(("healthy", 0));
    }

    [Fact]
    public void Report_WithFindings_ListsErrorsAndDegradingWarningsAsProblems()
    {
        var report = CreateReport(new ClusterHealth
        {
            Findings =
            {
                new HealthFinding { Severity = "error", Problem = "shard 1 is at risk" },
                new HealthFinding { Severity = "warning", Problem = "shard 1 has too few replicas", Degrades = true },
                new HealthFinding { Severity = "warning", Problem = "no spare worker" },
            },
        });

        report.Health.Should().Be("degraded");
        report.Problems.Should().Equal("shard 1 is at risk", "shard 1 has too few replicas");
        report.Findings.Select(finding => finding.Severity).Should().Equal("error", "warning", "warning");
    }

    [Fact]
    public void Report_WithOnlyRisks_IsHealthy()
    {
        var report = CreateReport(new ClusterHealth { Findings = { new HealthFinding { Severity = "warning", Problem = "no spare worker" } } });

        (report.Health, report.Problems.Length, report.Findings.Length).Should().Be(("healthy", 0, 1));
    }

    [Fact]
    public void Report_FromANodeWithoutNodeCheckers_HasTheNodeFindings()
    {
        var report = CreateReport(new ClusterHealth(), variant: "down");

        report.Health.Should().Be("degraded");
        report.Findings.Select(finding => finding.Check).Should().Equal("node-down", "node-redundancy");
    }

    [Fact]
    public void Report_FromANodeWithoutAnyCheckers_ShowsUnknownHealth()
    {
        var report = CreateReport(health: null);

        (report.Health, report.ExitCode).Should().Be(("unknown", ExitCode.Done));
        report.Findings.Should().ContainSingle().Which.What.Should().Contain("too old");
    }

    [Fact]
    public void Report_FromAFrozenClusterWithoutAnyCheckers_IsDegraded()
    {
        var scheduling = new GetSchedulingResponse { Freeze = new ClusterFreeze { Reason = "it was restored from a backup" } };
        var status = CreateClusterStatus();

        ReportedHealth.AddMissingFindings(status, CreateClusterPicture(), scheduling);
        var report = StatusReport.Of(status);

        report.Health.Should().Be("degraded");
        report.Problems.Should().ContainSingle().Which.Should().Contain("frozen").And.Contain("it was restored from a backup");
    }

    [Fact]
    public void Report_FromTheLocalStateOfOneNode_WarnsThatStateMayBeOutdated()
    {
        var status = CreateClusterStatus();

        ReportedHealth.AddFindingsAndMarkUnavailable(status, readFailure: "no leader is known");
        var report = StatusReport.Of(status);

        (report.Health, report.ExitCode).Should().Be(("unavailable", ExitCode.Unreachable));
        report.Problems[0].Should().Contain("may be outdated").And.EndWith("no leader is known");
    }

    [Fact]
    public void Report_FromTheFirstRelease_HasFeatureLevel1AndNoPerNodeLevels()
    {
        CreateReport(health: null).FeatureLevel.Should().Be(1);
        MembersReport.Of(CreateClusterStatus()).Nodes[0].MaxFeatureLevel.Should().BeNull();
    }

    [Theory]
    [InlineData("degraded", 0, true, "worker-down shards-no-majority node-down advertised")]
    [InlineData("degraded", 1, false, "worker-down shards-no-majority node-down advertised")]
    [InlineData("unavailable", 0, false, "node-down worker-down shards-no-majority advertised")]
    public void Report_WithDeadWorkers_PutsTheCauseFirstAndKeepsTheReleasedStatus(
        string status, int fullShards, bool servesNoShard, string order)
    {
        static HealthFinding Error(string check) => new() { Check = check, Severity = "error", Degrades = true };

        var report = CreateReport(new ClusterHealth
        {
            Status = status,
            Shards = { new HealthCount { Status = "full", Count = fullShards }, new HealthCount { Status = "none", Count = 8 } },
            NodeFindings = { Error("node-down"), Error("advertised") },
            Findings = { Error("shards-no-majority"), Error("worker-down") },
        });

        (report.Health, report.ServesNoShard).Should().Be((status, servesNoShard));
        report.Findings.Select(finding => finding.Check).Should().Equal(order.Split(' '));
    }

    [Fact]
    public void WorkersOnSeveralLoopbackAddresses_AreOnOneMachine() => AddressCheckers.CheckWorkers(
        [new(1, "127.0.0.1:1", "127.0.0.1:2", IsRetired: false), new(2, "127.0.0.2:1", "[::1]:2", IsRetired: false)]).Should().BeEmpty();

    private static StatusReport CreateReport(ClusterHealth? health, string variant = "")
    {
        var status = CreateClusterStatus(variant);
        status.Health = health;
        ReportedHealth.AddMissingFindings(status, CreateClusterPicture(), new GetSchedulingResponse());
        return StatusReport.Of(status);
    }
}
