using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class UnknownDiskTests
{
    [Fact]
    public void RefusedDisk_IsReportedOnce_AndNotBlamedOnACertificate()
    {
        var refusal = new ClientRefusal { WorkerRaftAddress = "w9:9191", HasUnknownDisk = true };
        var node = new NodeStatus { Member = true, ClientRefusals = { refusal } };
        var status = new GetClusterStatusResponse { Nodes = { node, node } };

        RefusedClientChecker.CheckUnknownDisks(status).Should().ContainSingle()
            .Which.Problem.Should().Contain("w9:9191");
        RefusedClientChecker.Check(status).Should().BeEmpty();
    }
}
