using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Cli.Tests.Diagnosis.DoctorSamples;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class NodeSetupTests
{
    private const long MiB = 1 << 20;

    [Fact]
    public void RisksOfANode_AreWarningsThatNameItAndDoNotDegrade()
    {
        var status = CreateClusterStatus();
        status.Nodes[2].DoubtfulSettings.Add(new NodeRisk { Problem = "no unit", Advice = "add one" });
        status.Nodes[2].BackupFolderRisk = new NodeRisk { Problem = "another mount", Advice = "mount it" };

        var findings = NodeCheckerList.Run(status).ToArray();

        findings.Select(finding => (finding.Check, finding.Advice))
            .Should().Equal(("node-settings", "add one"), ("backup-folder", "mount it"));
        findings.Should().AllSatisfy(finding =>
        {
            finding.Degrades.Should().BeFalse();
            finding.Problem.Should().StartWith("node 3");
            finding.NodeIds.Should().Equal(3);
        });
    }

    [Theory]
    [InlineData(1_024, 1_000, false)]
    [InlineData(1_024, 256, false)]
    [InlineData(1_024, 255, true)]
    [InlineData(8_192, 1_024, false)]
    [InlineData(8_192, 1_023, true)]
    public void Disk_IsFullBelowAGibibyteOrAQuarter(long totalMiB, long freeMiB, bool isFull)
    {
        var status = CreateClusterStatus("down");
        (status.Nodes[0].DiskTotalBytes, status.Nodes[0].DiskFreeBytes) = (totalMiB * MiB, freeMiB * MiB);
        (status.Nodes[2].LastDiskTotalBytes, status.Nodes[2].LastDiskFreeBytes) = (totalMiB * MiB, freeMiB * MiB);
        status.Nodes[2].CallFailure = NodeCallFailure.ConnectionRefused;

        var findings = NodeCheckerList.Run(status).ToArray();

        findings.Where(finding => finding.Is(Checks.Disk)).Select(finding => finding.Degrades)
            .Should().Equal(isFull ? [true] : []);
        findings.Single(finding => finding.Is(Checks.NodeDown)).Problem
            .Contains("its disk had only", StringComparison.Ordinal).Should().Be(isFull);
    }
}
