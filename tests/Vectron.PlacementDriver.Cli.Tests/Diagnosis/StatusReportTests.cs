using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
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
            Status = "degraded",
            Findings =
            {
                new HealthFinding { Severity = "error", Problem = "shard 1 is at risk", Degrades = true },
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
        var report = CreateReport(
            new ClusterHealth { Status = "healthy", Findings = { Findings.Warning("no spare", "") } });

        (report.Health, report.Problems.Length, report.Findings.Length).Should().Be(("healthy", 0, 1));
    }

    [Fact]
    public void Report_FromTheLocalStateOfOneNode_WarnsThatStateMayBeOutdated()
    {
        var status = CreateClusterStatus();

        status.Health = new ClusterHealth();
        OutageHealth.Mark(status, readFailure: "no leader is known");
        var report = StatusReport.Of(status);

        (report.Health, report.ExitCode).Should().Be(("unavailable", ExitCode.Unreachable));
        report.Problems[0].Should().Contain("may be outdated").And.EndWith("no leader is known");
    }

    [Theory]
    [InlineData("degraded", 0, true, "worker-down shards-no-majority node-down advertised")]
    [InlineData("degraded", 1, false, "worker-down shards-no-majority node-down advertised")]
    [InlineData("unavailable", 0, false, "node-down worker-down shards-no-majority advertised")]
    public void Report_WithDeadWorkers_PutsTheCauseFirstAndKeepsTheReleasedStatus(
        string status, int fullShards, bool servesNoShard, string order)
    {
        var report = CreateReport(new ClusterHealth
        {
            Status = status,
            Shards = { new HealthCount { Status = "full", Count = fullShards }, new HealthCount { Status = "none", Count = 8 } },
            NodeFindings = { FindingNotation.Parse("node-down#3"), FindingNotation.Parse("advertised@2") },
            Findings = { FindingNotation.Parse("shards-no-majority$1~1"), FindingNotation.Parse("worker-down@1") },
        });

        (report.Health, report.ServesNoShard).Should().Be((status, servesNoShard));
        report.Findings.Select(finding => finding.Check).Should().Equal(order.Split(' '));
    }

    [Fact]
    public void WorkersOnSeveralLoopbackAddresses_AreOnOneMachine() => AddressCheckers.CheckWorkers(
        [new(1, "127.0.0.1:1", "127.0.0.1:2", IsRetired: false), new(2, "127.0.0.2:1", "[::1]:2", IsRetired: false)]).Should().BeEmpty();

    private static StatusReport CreateReport(ClusterHealth health, string variant = "")
    {
        var status = CreateClusterStatus(variant);
        status.Health = health;
        return StatusReport.Of(status);
    }
}
