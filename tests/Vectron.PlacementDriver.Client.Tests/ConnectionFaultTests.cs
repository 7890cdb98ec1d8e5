using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Calls;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The client distinguishes configuration errors from a node that is down.</summary>
public sealed class ConnectionFaultTests
{
    [Theory]
    [InlineData(SocketError.HostNotFound, "its host name cannot be resolved")]
    [InlineData(SocketError.TryAgain, "its host name cannot be resolved")]
    [InlineData(SocketError.ConnectionRefused, "nothing listens there: is the node running?")]
    [InlineData(SocketError.TimedOut, null)]
    public void Describe_FailedConnection_NamesTheCause(SocketError error, string? expected) =>
        ConnectionFault.Describe(Failure(new HttpRequestException("connecting failed", new SocketException((int)error)))).Should().Be(expected);

    [Fact]
    public void Describe_RejectedCertificate_ReturnsOnlyTheReason() =>
        ConnectionFault.Describe(Failure(new HttpRequestException("failed", new AuthenticationException("the driver's certificate is not accepted"))))
            .Should().Be("the driver's certificate is not accepted");

    [Fact]
    public void Describe_ProxyWhoseNodeIsDown_DoesNotMentionTls()
    {
        var closed = new HttpIOException(HttpRequestError.ResponseEnded, "The response ended prematurely while waiting for the next frame from the server.");
        var failure = Failure(new HttpRequestException(HttpRequestError.InvalidResponse, "no handshake", closed));

        ConnectionFault.Describe(failure).Should().Be("it closed the connection without an answer");
        ConnectionFault.IsPermanent(failure).Should().BeFalse("the call must be retried, because the node may come back");
    }

    [Fact]
    public async Task Call_FirstNodeIsDownAndSecondHangs_NamesTheNodeThatIsDown()
    {
        await using var hanging = await FakeDriverNode.StartAsync(async (request, context) =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
            return request;
        });
        var closed = FakeDriverNode.ClosedAddress();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [closed, hanging.Address] });

        var call = () => client.ListWorkersAsync(new(), new PlacementCallOptions { Timeout = TimeSpan.FromSeconds(3) });

        (await call.Should().ThrowAsync<PlacementDriverException>()).Which.Detail.Should().StartWith($"{closed}: nothing listens there");
    }

    private static RpcException Failure(Exception cause) => new(new Status(StatusCode.Unavailable, "detail", cause));
}
