using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Tests.Probing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class LimitedClientTests
{
    [Theory]
    [InlineData(NodeLimit.GatewayRate, "-gateway-rate-limit", true)]
    [InlineData(NodeLimit.WorkerRate, "-worker-rate-limit", false)]
    [InlineData(NodeLimit.Queue, "-max-queue", true)]
    [InlineData(NodeLimit.Connections, "-max-connections", false)]
    public void Refusal_FailsTheStepOfTheNodes_AndChangesNoExitCode(NodeLimit limit, string flag, bool isLasting)
    {
        var status = PathSamples.CreateStatus(each => each.Nodes[1].LimitRefusals.Add(
            new LimitRefusal { Limit = limit, Client = "gateway/edge at 10.0.0.7", IsLasting = isLasting }));

        var finding = status.Health.NodeFindings.Should().ContainSingle().Subject;
        finding.Check.Should().Be("client-limited");
        finding.Degrades.Should().Be(isLasting);
        finding.Advice.Should().Contain(flag);
        DoctorReport.Of(status.Health, isVerbose: false).ExitCode.Should().Be(ExitCode.Done);
        PathSamples.Describe(status)[0].Should()
            .Match($"nodes failed: node 2 refused gateway/edge at 10.0.0.7 because of *{flag}*");
    }

    [Fact]
    public void ManyCallers_ShareAFindingForEachLimit_WithTheLastingOnesFirst()
    {
        var status = PathSamples.CreateStatus(each =>
        {
            each.Nodes[0].LimitRefusals.AddRange("a b c d".Split(' ').Select(
                name => new LimitRefusal { Limit = NodeLimit.Connections, Client = name }));
            each.Nodes[2].LimitRefusals.Add(
                new LimitRefusal { Limit = NodeLimit.Connections, Client = "e", IsLasting = true });
            each.Nodes[2].LimitRefusals.Add(new LimitRefusal { Limit = (NodeLimit)99, Client = "f" });
        });

        LimitedClientChecker.Check(status).Select(finding => finding.Summary.Brief).Should().Equal(
            "nodes 1, 3 refused e, a, b and at least 2 more because of -max-connections",
            "node 3 refused f because of a limit");
    }
}
