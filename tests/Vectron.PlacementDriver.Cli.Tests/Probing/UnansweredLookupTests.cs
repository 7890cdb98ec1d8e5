using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>A silent name server is named, and sends nobody to disks, firewalls or ports.</summary>
public sealed class UnansweredLookupTests
{
    private const string Phrase = "no name server answered the lookup of host.test in time";

    [Theory]
    [InlineData(StatusCode.DeadlineExceeded)]
    [InlineData(StatusCode.Unavailable)]
    public void LookupOfANode(StatusCode code)
    {
        var survey = new AddressSurvey(Answers: [], [AddressFailure.Of("host.test:1", CreateError(code), "")]);

        ShouldNameOnlyTheLookup(survey.DescribeOutage());
    }

    [Theory]
    [InlineData(StatusCode.DeadlineExceeded)]
    [InlineData(StatusCode.Unavailable)]
    public void LookupOfAWorker(StatusCode code)
    {
        var route = new ShardView { RouteWorkerIds = { 2 } };
        var read = new ProbeRead(new WorkerView { WorkerId = 2, Healthy = true }, route);
        var result = new ProbeResult(WorkerCount: 1, [ProbeFailure.Of(read, CreateError(code), hasConnected: false)!]);

        ShouldNameOnlyTheLookup(ProbeFindings.Of(result).Single());
    }

    private static RpcException CreateError(StatusCode code) =>
        new(new Status(code, Phrase, new TimeoutException("", new SocketException((int)SocketError.TryAgain, Phrase))));

    private static void ShouldNameOnlyTheLookup(HealthFinding finding)
    {
        finding.Problem.Should().Contain(Phrase);
        finding.Advice.Should().StartWith("check the name servers")
            .And.NotContainAny("disk", "firewall", "port", "MTU");
    }
}
