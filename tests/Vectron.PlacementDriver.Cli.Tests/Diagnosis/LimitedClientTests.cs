using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Tests.Probing;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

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
    [Trait("Category", "Long")]
    public async Task ConnectionsBeyondTheLimit_ReachDoctor()
    {
        await using var cluster = await ProcessCluster.StartLightweightAsync(1, "-max-connections", "20");
        var address = cluster.Nodes[0].Addresses.Grpc;
        var clients = Enumerable.Range(0, 30).Select(_ => new TcpClient()).ToList();
        await Task.WhenAll(clients.Select(client => client.ConnectAsync(IPEndPoint.Parse(address))));

        await RunDoctorUntilAsync("-max-connections");
        clients.ForEach(client => client.Dispose());
        var admitted = await RunDoctorUntilAsync("in the last minute");

        admitted.Output.Should().Match("*node 1 refused a caller at 127.* because of -max-connections*");

        Task<CliRun> RunDoctorUntilAsync(string text) => Eventually.ResultAsync(
            () => InProcessCli.RunAsync("doctor", "--timeout", "1s", "-a", address),
            run => run.Output.Contains(text, StringComparison.Ordinal));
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
