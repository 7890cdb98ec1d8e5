using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The text that the gRPC library makes from its exceptions never reaches a user.</summary>
public sealed class PlainFailureTextTests
{
    [Fact]
    public async Task Describe_AddressToListenOn_SaysSo()
    {
        // The lookup refuses this address, so nothing is dialed.
        var failure = await CallAsync(async token =>
        {
            await Dns.GetHostAddressesAsync("0.0.0.0", token);
            return Stream.Null;
        });

        ConnectionFault.Describe(failure).Should().StartWith("that is an address to listen on");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Describe_MissedPing_SaysThatTheNodeStoppedAnswering()
    {
        byte[] emptySettingsFrame = [0, 0, 0, 4, 0, 0, 0, 0, 0];
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var connection = new TcpClient();
        await connection.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var silentNode = await listener.AcceptSocketAsync();
        await silentNode.SendAsync(emptySettingsFrame);

        var failure = await CallAsync(_ => Task.FromResult<Stream>(connection.GetStream()));

        ConnectionFault.Describe(failure).Should().Be("it stopped answering, even to pings");
    }

    [Fact]
    public async Task Describe_OtherCauses_NamesNoException()
    {
        var alert = new CryptographicException("error:0A000412:SSL routines::sslv3 alert bad certificate");
        (Exception Cause, string Text)[] causes =
        [
            (new SocketException((int)SocketError.HostUnreachable, "No route"), "the connection failed: No route"),
            (new IOException("Decryption failed.", alert), "the connection failed: sslv3 alert bad certificate"),
            (new InvalidOperationException("Something else."), "the connection broke"),
        ];
        foreach (var (cause, text) in causes)
        {
            ConnectionFault.Describe(await CallAsync(_ => Task.FromException<Stream>(cause))).Should().Be(text);
        }
    }

    private static async Task<RpcException> CallAsync(Func<CancellationToken, Task<Stream>> connect)
    {
        using var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (_, token) => await connect(token),
            KeepAlivePingDelay = TimeSpan.FromSeconds(1),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(1),
            UseProxy = false,
        };
        using var channel = GrpcChannel.ForAddress("http://localhost", new() { HttpHandler = handler });
        var client = new PlacementService.PlacementServiceClient(channel);
        return await Assert.ThrowsAsync<RpcException>(() => client.ListWorkersAsync(new()).ResponseAsync);
    }
}
