using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The client distinguishes configuration errors from a node that is down.</summary>
public sealed class ConnectionFaultTests
{
    [Theory]
    [InlineData(SocketError.HostNotFound, "its host name cannot be resolved")]
    [InlineData(SocketError.NoData, "its host name cannot be resolved")]
    [InlineData(SocketError.ConnectionRefused, "nothing is listening there: is the node running?")]
    [InlineData(SocketError.TimedOut, null)]
    public void Describe_FailedConnection_NamesTheCause(SocketError error, string? expected) =>
        ConnectionFault.Describe(CreateRpcException(new HttpRequestException("connecting failed", new SocketException((int)error)))).Should().Be(expected);

    [Fact]
    public void Describe_UnansweredLookup_NamesTheLookup()
    {
        var lookup = new SocketException((int)SocketError.TryAgain, "no name server answered the lookup of pd1");

        ConnectionFault.Describe(CreateRpcException(new HttpRequestException("connecting failed", lookup)))
            .Should().Be(lookup.Message);
    }

    [Fact]
    public void Describe_RejectedCertificate_ReturnsOnlyTheReason() =>
        ConnectionFault.Describe(CreateRpcException(new HttpRequestException("failed", new AuthenticationException("the driver's certificate is not accepted"))))
            .Should().Be("the driver's certificate is not accepted");

    [Fact]
    public void Describe_ProxyWhoseNodeIsDown_DoesNotMentionTls()
    {
        var connectionClosed = new HttpIOException(HttpRequestError.ResponseEnded, "The response ended prematurely while waiting for the next frame from the server.");
        var failure = CreateRpcException(new HttpRequestException(HttpRequestError.InvalidResponse, "no handshake", connectionClosed));

        ShouldBeReportedAsClosed(failure);
    }

    [Fact]
    public async Task Describe_ConnectionEndsBeforeThePrefaceIsSent_SaysThatItWasClosed()
    {
        // .NET disposes of a stream when it reads its end. Writing to this one then fails.
        var failure = await CallOverAsync(new MemoryStream());

        failure.Status.DebugException!.GetBaseException().Should().BeOfType<ObjectDisposedException>();
        ShouldBeReportedAsClosed(failure);
    }

    [Fact]
    public async Task Describe_ConnectionEndsBetweenThePrefaceAndTheRequest_SaysThatItWasClosed()
    {
        // This stream ends at once too, but accepts every write.
        var failure = await CallOverAsync(Stream.Null);

        failure.StatusCode.Should().Be(StatusCode.Internal);
        ShouldBeReportedAsClosed(failure);
    }

    [Theory]
    [InlineData(SocketError.ConnectionReset)]
    [InlineData(SocketError.Shutdown)]
    [InlineData(SocketError.NotConnected)]
    public void Describe_ConnectionIsReset_SaysThatItWasClosed(SocketError error)
    {
        var transferFailure = new IOException("transfer failed", new SocketException((int)error));

        ShouldBeReportedAsClosed(CreateRpcException(new HttpRequestException("sending failed", transferFailure)));
    }

    [Fact]
    public void Describe_ConnectionIsResetDuringTheResponse_DoesNotSayThatThereWasNoAnswer()
    {
        var reset = new SocketException((int)SocketError.ConnectionReset);

        ConnectionFault.Describe(CreateRpcException(new IOException("The request was aborted.", reset)))
            .Should().BeNull();
    }

    [Fact]
    public void GetStatusCode_InternalErrorOfTheNode_IsKept()
    {
        var failure = new RpcException(new Status(StatusCode.Internal, "did not complete the HTTP/2 handshake"));

        ConnectionFault.GetStatusCode(failure).Should().Be(StatusCode.Internal);
        ConnectionFault.Describe(failure).Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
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

    private static async Task<RpcException> CallOverAsync(Stream connection)
    {
        using var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, _) => ValueTask.FromResult(connection),
            UseProxy = false,
        };
        using var channel = GrpcChannel.ForAddress("http://localhost", new() { HttpHandler = handler });
        var client = new PlacementService.PlacementServiceClient(channel);
        return await Assert.ThrowsAsync<RpcException>(() => client.ListWorkersAsync(new()).ResponseAsync);
    }

    private static void ShouldBeReportedAsClosed(RpcException failure)
    {
        var reported = new ReportedFailure();
        reported.KeepIfInformative(failure, "pd1:6001");

        reported.Describe().Should()
            .Be((StatusCode.Unavailable, "pd1:6001: it closed the connection without an answer"));
        ConnectionFault.IsPermanent(failure).Should().BeFalse("the node may come back");
        AttemptFailure.ProvesNothingWritten(failure).Should().BeFalse("the request may have been sent");
    }

    private static RpcException CreateRpcException(Exception cause) => new(new Status(StatusCode.Unavailable, "detail", cause));
}
