using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

public sealed class SlowDiskCheckTests
{
    [Fact]
    public void Run_NodeReportsASlowDisk_ReturnsAWarning()
    {
        var node = new NodeStatus { NodeId = 1, RaftAddress = "n1:7001", Member = true, SlowDisk = "recent writes to the log took up to 260 ms" };

        var findings = NodeChecks.Run(new GetClusterStatusResponse { LeaderNodeId = 1, Nodes = { node } });

        findings.Should().ContainSingle(finding => finding.What == "the disk of node 1 at n1:7001 is slow: recent writes to the log took up to 260 ms")
            .Which.Severity.Should().Be(DoctorSeverity.Warning);
    }
}
