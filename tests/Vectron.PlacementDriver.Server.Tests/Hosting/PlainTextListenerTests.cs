using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>Tests how plain-text listeners handle a TLS-terminating proxy and a client that tries TLS.</summary>
public sealed class PlainTextListenerTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly RecordingLogger<RefusalLog> log = new();
    private RunningServer server = null!;

    public async Task InitializeAsync() => server = await RunningServer.StartAsync(
        new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeerEndpoints: null, options => options,
        services => services.AddSingleton<ILogger<RefusalLog>>(log));

    public async Task DisposeAsync() => await server.DisposeAsync();

    [LinuxTheory("binds 127.0.0.66")]
    [InlineData("http", "pd.example.org")]
    [InlineData("https", "pd.example.org")]
    [InlineData("http", "outbound|6001||pd.default.svc.cluster.local")]
    [InlineData("http", "run/pd.sock")]
    [InlineData("http", "[::1]:6001")]
    public async Task Call_ThroughAProxy_IsAnsweredForAnySchemeAndAuthority(string scheme, string authority)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        await using var proxy = await RawHttp2Connection.ConnectAsync(server.Grpc, timeout.Token);
        byte[] headers =
        [
            .. RawHttp2Connection.EncodeField(":method", "POST"), .. RawHttp2Connection.EncodeField(":scheme", scheme),
            .. RawHttp2Connection.EncodeField(":path", "/vectron.placementdriver.v1.PlacementService/ListCollections"),
            .. RawHttp2Connection.EncodeField(":authority", authority), .. RawHttp2Connection.EncodeField("content-type", "application/grpc"),
        ];
        const byte endHeadersFlag = 4;
        const byte endStreamFlag = 1;
        proxy.WriteFrame(FrameType.Headers, endHeadersFlag, 1, headers);
        proxy.WriteFrame(FrameType.Data, endStreamFlag, 1, new byte[5]);
        await proxy.FlushAsync(timeout.Token);

        (await proxy.ReadFrameTypeAsync(streamId: 1, timeout.Token)).Should().Be(FrameType.Headers);
    }

    [Theory]
    [InlineData("grpc-addr")]
    [InlineData("raft-addr")]
    [InlineData("http-addr")]
    public async Task TlsHandshake_FailsAndIsLogged(string flag)
    {
        var target = flag switch { "grpc-addr" => server.Grpc, "raft-addr" => server.Raft, _ => server.Http };
        using var client = new TcpClient();
        await client.ConnectAsync(target.Host, target.Port);
        await using var tls = new SslStream(client.GetStream());

        await FluentActions.Awaiting(() => tls.AuthenticateAsClientAsync("pd1").WaitAsync(WaitTimeout))
            .Should().ThrowAsync<Exception>("the listener does not use TLS");

        await Eventually.TrueAsync(() => log.Lines.Count > 0);
        log.Lines[0].Message.Should().Contain($"127.0.0.1 uses TLS on -{flag}");
    }
}
