using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>Plain-text listeners that are called by a TLS-terminating proxy, or by a client that tries TLS.</summary>
public sealed class PlainTextListenerTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(30);

    private readonly RecordedLog<RefusalLog> log = new();
    private RunningServer server = null!;

    public async Task InitializeAsync() => server = await RunningServer.StartAsync(
        new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeers: null, options => options,
        services => services.AddSingleton<ILogger<RefusalLog>>(log));

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [InlineData("http", "pd.example.org")]
    [InlineData("https", "pd.example.org")]
    [InlineData("http", "outbound|6001||pd.default.svc.cluster.local")]
    [InlineData("http", "run/pd.sock")]
    [InlineData("http", "[::1]:6001")]
    public async Task Call_ThroughAProxy_IsAnsweredForAnySchemeAndAuthority(string scheme, string authority)
    {
        using var timeout = new CancellationTokenSource(WaitLimit);
        await using var proxy = await RawHttp2.ConnectAsync(server.Grpc, timeout.Token);
        byte[] headers =
        [
            .. RawHttp2.Field(":method", "POST"), .. RawHttp2.Field(":scheme", scheme),
            .. RawHttp2.Field(":path", "/vectron.placementdriver.v1.PlacementService/ListCollections"),
            .. RawHttp2.Field(":authority", authority), .. RawHttp2.Field("content-type", "application/grpc"),
        ];
        const byte endHeaders = 4;
        const byte endStream = 1;
        proxy.Frame(FrameType.Headers, endHeaders, 1, headers);
        proxy.Frame(FrameType.Data, endStream, 1, new byte[5]);
        await proxy.FlushAsync(timeout.Token);

        (await proxy.ReadFrameAsync(stream: 1, timeout.Token)).Should().Be(FrameType.Headers);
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

        await FluentActions.Awaiting(() => tls.AuthenticateAsClientAsync("pd1").WaitAsync(WaitLimit))
            .Should().ThrowAsync<Exception>("there is no TLS");

        await Eventually.TrueAsync(() => log.Lines.Count > 0);
        log.Lines[0].Message.Should().Contain($"127.0.0.1 uses TLS on -{flag}");
    }
}
