using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The client distinguishes configuration errors from a node that is down.</summary>
public sealed class ConnectionFaultTests
{
    [Theory]
    [InlineData(SocketError.HostNotFound, "its host name cannot be resolved")]
    [InlineData(SocketError.TryAgain, "its host name cannot be resolved")]
    [InlineData(SocketError.ConnectionRefused, "nothing is listening there: is the node running?")]
    [InlineData(SocketError.TimedOut, null)]
    public void Describe_FailedConnection_NamesTheCause(SocketError error, string? expected) =>
        ConnectionFault.Describe(CreateRpcException(new HttpRequestException("connecting failed", new SocketException((int)error)))).Should().Be(expected);

    [Fact]
    public void Describe_RejectedCertificate_ReturnsOnlyTheReason() =>
        ConnectionFault.Describe(CreateRpcException(new HttpRequestException("failed", new AuthenticationException("the driver's certificate is not accepted"))))
            .Should().Be("the driver's certificate is not accepted");

    [Fact]
    public void Describe_ProxyWhoseNodeIsDown_DoesNotMentionTls()
    {
        var connectionClosed = new HttpIOException(HttpRequestError.ResponseEnded, "The response ended prematurely while waiting for the next frame from the server.");
        var failure = CreateRpcException(new HttpRequestException(HttpRequestError.InvalidResponse, "no handshake", connectionClosed));

        ConnectionFault.Describe(failure).Should().Be("it closed the connection without an answer");
        ConnectionFault.IsPermanent(failure).Should().BeFalse("the call must be retried, because the node may come back");
    }

    [Fact]
    public async Task Call_FirstNodeIsDownAndSecondHangs_NamesTheNodeThatIsDown()
    {
        await using var hangingNode = await FakeDriverNode.StartAsync(async (request, context) =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
            return request;
        });
        var downNodeAddress = FakeDriverNode.GetUnusedAddress();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [downNodeAddress, hangingNode.Address] });

        var call = () => client.ListWorkersAsync(new(), new PlacementCallOptions { Timeout = TimeSpan.FromSeconds(3) });

        (await call.Should().ThrowAsync<PlacementDriverException>()).Which.Detail.Should().StartWith($"{downNodeAddress}: nothing is listening there");
    }

    private static RpcException CreateRpcException(Exception cause) => new(new Status(StatusCode.Unavailable, "detail", cause));
}
