using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests the rotation and expiry of certificates while calls are in progress.</summary>
public sealed class RotationTests : IAsyncLifetime
{
    private TestAuthority authority = null!;
    private readonly InMemoryReplicationHost replication = new(TimeProvider.System);
    private RunningServer server = null!;

    public async Task InitializeAsync()
    {
        authority = TestAuthority.Create();
        server = await SecureServer.StartAsync(authority, replication, options => options);
    }

    public async Task DisposeAsync()
    {
        await server.DisposeAsync();
        await authority.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task NewServerCertificate_UnderLoad_IsPresentedToAllClientsAndNoCallFails()
    {
        var seenSerials = new ConcurrentDictionary<int, string>();
        using var stop = new CancellationTokenSource();
        var callers = Enumerable.Range(0, 4).Select(i => CallUntilCancelledAsync(i, seenSerials, stop.Token)).ToList();
        await Eventually.TrueAsync(() => seenSerials.Count == callers.Count);

        for (var round = 0; round < 3; round++)
        {
            var (path, _) = authority.IssueCertificateFiles("node-1", "vectron://1/peer/1");
            var serial = X509CertificateLoader.LoadCertificateFromFile(path).SerialNumber;

            // The server closes existing connections gracefully, so each caller reconnects and sees the new
            // certificate.
            await Eventually.TrueAsync(() => seenSerials.Values.All(seenSerial => seenSerial == serial));
        }

        await stop.CancelAsync();
        var callCounts = await Task.WhenAll(callers);
        callCounts.Should().OnlyContain(count => count > 0);
    }

    [Fact]
    public async Task Stream_OpenedBeforeACertificateRotation_EndsWithinAMinute()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var serverWithFakeClock = await SecureServer.StartAsync(authority, new InMemoryReplicationHost(time), options => options, time);
        using var certificate = authority.IssueCertificate("vectron://1/gateway/edge");
        using var channel = GrpcChannel.ForAddress(
            serverWithFakeClock.Grpc, new GrpcChannelOptions { HttpHandler = authority.CreateHttpHandler(certificate), DisposeHttpClient = true });
        using var watch = new Grpc.Health.V1.Health.HealthClient(channel).Watch(new HealthCheckRequest());
        (await watch.ResponseStream.MoveNext(CancellationToken.None)).Should().BeTrue();
        authority.IssueCertificateFiles("node-1", "vectron://1/peer/1");
        var streamEnded = ReadToEndAsync(watch.ResponseStream);

        streamEnded.IsCompleted.Should().BeFalse();

        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return streamEnded.IsCompleted;
        });
        (await FluentActions.Awaiting(() => streamEnded).Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.Unavailable);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task RenewedClientCertificate_IsUsedBeforeTheOldOneExpires()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var serverWithFakeClock = await SecureServer.StartAsync(authority, new InMemoryReplicationHost(time), options => options, time);
        using var oldCertificate = authority.IssueCertificate("vectron://1/gateway/edge", time.GetUtcNow().AddMinutes(10));
        using var renewedCertificate = authority.IssueCertificate("vectron://1/gateway/edge");
        var (currentCertificate, connectionCount) = (oldCertificate, 0);
        var handler = authority.CreateHttpHandler(clientCertificate: null, _ => Interlocked.Increment(ref connectionCount));
        handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => Volatile.Read(ref currentCertificate);
        using var channel = GrpcChannel.ForAddress(serverWithFakeClock.Grpc, new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true });
        var client = new PlacementService.PlacementServiceClient(channel);
        await client.ListCollectionsAsync(new ListCollectionsRequest());
        Volatile.Write(ref currentCertificate, renewedCertificate);

        time.Advance(TimeSpan.FromMinutes(9));
        for (var calls = 0; calls < 5_000 && Volatile.Read(ref connectionCount) < 2; calls++)
        {
            await client.ListCollectionsAsync(new ListCollectionsRequest());
        }

        connectionCount.Should().Be(2);
        time.Advance(TimeSpan.FromMinutes(2));

        await client.ListCollectionsAsync(new ListCollectionsRequest());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Connection_AskedToReconnect_StaysOpenBriefly()
    {
        const byte Settings = 4, GoAway = 7;
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var node = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(time), options => options, time);
        using var certificate = authority.IssueCertificate("vectron://1/gateway/edge", time.GetUtcNow().AddMinutes(10));
        using var handler = authority.CreateHttpHandler(certificate);
        handler.SslOptions.ApplicationProtocols = [SslApplicationProtocol.Http2];
        using var socket = new TcpClient(node.Grpc.Host, node.Grpc.Port);
        await using var stream = new SslStream(socket.GetStream());
        await stream.AuthenticateAsClientAsync(handler.SslOptions);
        byte[] preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, Settings, 0, 0, 0, 0, 0];
        await stream.WriteAsync(preface);
        await ReadUntilFrameAsync(stream, Settings);

        time.Advance(TimeSpan.FromMinutes(9));
        await ReadUntilFrameAsync(stream, GoAway);
        var closed = stream.CopyToAsync(Stream.Null);
        using var channel = GrpcChannel.ForAddress(node.Grpc, new GrpcChannelOptions { HttpHandler = handler });
        await new PlacementService.PlacementServiceClient(channel).ListCollectionsAsync(new ListCollectionsRequest());

        closed.IsCompleted.Should().BeFalse();
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return closed.IsCompleted;
        });
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Stream_WhenTheClientCertificateExpires_IsClosed()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var serverWithFakeClock = await SecureServer.StartAsync(authority, new InMemoryReplicationHost(time), options => options, time);
        using var certificate = authority.IssueCertificate("vectron://1/gateway/edge", time.GetUtcNow().AddMinutes(10));
        using var channel = GrpcChannel.ForAddress(
            serverWithFakeClock.Grpc, new GrpcChannelOptions { HttpHandler = authority.CreateHttpHandler(certificate), DisposeHttpClient = true });
        using var watch = new Grpc.Health.V1.Health.HealthClient(channel).Watch(new HealthCheckRequest());
        (await watch.ResponseStream.MoveNext(CancellationToken.None)).Should().BeTrue();
        var streamEnded = ReadToEndAsync(watch.ResponseStream);

        time.Advance(TimeSpan.FromMinutes(9));
        streamEnded.IsCompleted.Should().BeFalse();
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromMinutes(1));
            return streamEnded.IsCompleted;
        });

        await FluentActions.Awaiting(() => streamEnded).Should().ThrowAsync<RpcException>();
    }

    private static async Task ReadUntilFrameAsync(Stream stream, byte type)
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        var header = new byte[9];
        while (header[3] != type)
        {
            await stream.ReadExactlyAsync(header, timeout.Token);
            await stream.ReadExactlyAsync(new byte[(header[1] << 8) | header[2]], timeout.Token);
        }
    }

    private static async Task ReadToEndAsync(IAsyncStreamReader<HealthCheckResponse> stream)
    {
        while (await stream.MoveNext(CancellationToken.None))
        {
        }
    }

    private async Task<int> CallUntilCancelledAsync(int callerIndex, ConcurrentDictionary<int, string> seenSerials, CancellationToken stop)
    {
        using var certificate = authority.IssueCertificate("vectron://1/gateway/edge");
        using var channel = GrpcChannel.ForAddress(server.Grpc, new GrpcChannelOptions
        {
            HttpHandler = authority.CreateHttpHandler(certificate, presented => seenSerials[callerIndex] = presented.SerialNumber),
            DisposeHttpClient = true,
        });
        var client = new PlacementService.PlacementServiceClient(channel);
        var calls = 0;
        while (!stop.IsCancellationRequested)
        {
            await client.ListCollectionsAsync(new ListCollectionsRequest(), cancellationToken: CancellationToken.None);
            calls++;
        }

        return calls;
    }
}
