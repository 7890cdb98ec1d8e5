using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class RefusedClientTests
{
    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Refusals_Degrade_UnlessAllAreStray(bool isStrayAtFirstNode, bool isStrayAtSecondNode, bool degrades)
    {
        var status = new GetClusterStatusResponse
        {
            Nodes = { CreateNode(isStrayAtFirstNode), CreateNode(isStrayAtSecondNode) },
        };

        RefusedClientChecker.Check(status).Should().ContainSingle().Which.Degrades.Should().Be(degrades);
    }

    private static NodeStatus CreateNode(bool isStray) => new()
    {
        Member = true,
        ClientRefusals = { new ClientRefusal { Client = "gateway/edge at 10.0.0.7", IsStray = isStray } },
    };
}
