using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Rate and connection limits affect only the callers that exceed them.</summary>
public sealed class LimitTests
{
    [Fact]
    public async Task Calls_OfOneIdentityBeyondItsRate_AreRefusedAndOthersAreNot()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });

        var overLimitWorker = await CallAsync(authority, server, "vectron://1/worker/w1.test:9191", 50);
        var other = await CallAsync(authority, server, "vectron://1/worker/w2.test:9191", 1);
        var gateway = await CallAsync(authority, server, "vectron://1/gateway/edge", 50);

        overLimitWorker.Should().Contain(StatusCode.OK).And.Contain(StatusCode.ResourceExhausted);
        overLimitWorker.Should().OnlyContain(status => status == StatusCode.OK || status == StatusCode.ResourceExhausted);
        other.Should().Equal(StatusCode.OK);
        gateway.Should().OnlyContain(status => status == StatusCode.OK);
    }

    [Fact]
    public async Task Calls_OfAnonymousCallersBeyondTheRate_AreRefusedToo()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });

        (await CallAsync(authority, server, uri: null, 50)).Should().Contain(StatusCode.ResourceExhausted)
            .And.OnlyContain(status => status == StatusCode.Unauthenticated || status == StatusCode.ResourceExhausted);
    }

    [Fact]
    public async Task Connections_ToAllListeners_ShareOneLimit()
    {
        const int maxConnections = 10;
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeers: null, options => options with { MaxConnections = maxConnections });
        var sockets = Enumerable.Range(0, 2 * maxConnections).Select(_ => new TcpClient()).ToList();
        try
        {
            var closed = 0;
            for (var i = 0; i < sockets.Count; i++)
            {
                var target = i % 2 == 0 ? server.Grpc : server.Http;
                await sockets[i].ConnectAsync(target.Host, target.Port);
                _ = ReadAsync(sockets[i]).ContinueWith(
                    read => read.Result == 0 ? Interlocked.Increment(ref closed) : 0, TaskScheduler.Default);
            }

            await Eventually.TrueAsync(() => Volatile.Read(ref closed) >= maxConnections);
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    [Fact]
    public async Task HealthCheck_AfterManyOtherCallsFromItsAddress_IsAllowed()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });
        var limits = server.Services.GetRequiredService<RateLimits>();

        Enumerable.Range(0, 20).Select(_ => limits.TryAcquire(identity: null, IPAddress.Loopback, isOpen: false)).Should().Contain(false);

        limits.TryAcquire(identity: null, IPAddress.Loopback, isOpen: true).Should().BeTrue();
    }

    [Fact]
    public async Task Connections_BeyondTheLimit_AreClosed()
    {
        const int maxConnections = 10;
        const int attempts = 30;
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeers: null, options => options with { MaxConnections = maxConnections });
        var sockets = Enumerable.Range(0, attempts).Select(_ => new TcpClient()).ToList();
        try
        {
            var closed = 0;
            foreach (var socket in sockets)
            {
                await socket.ConnectAsync(server.Grpc.Host, server.Grpc.Port);
                _ = ReadAsync(socket).ContinueWith(
                    read => read.Result == 0 ? Interlocked.Increment(ref closed) : 0, TaskScheduler.Default);
            }

            await Eventually.TrueAsync(() => Volatile.Read(ref closed) >= attempts - maxConnections);
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    private static async Task<int> ReadAsync(TcpClient socket)
    {
        try
        {
            return await socket.GetStream().ReadAsync(new byte[1]);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            return 0;
        }
    }

    private static async Task<StatusCode[]> CallAsync(TestAuthority authority, RunningServer server, string? uri, int count)
    {
        using var channel = GrpcChannel.ForAddress(server.Grpc, new GrpcChannelOptions
        {
            HttpHandler = authority.Handler(uri is null ? null : authority.Sign(uri)),
            DisposeHttpClient = true,
        });
        var client = new PlacementService.PlacementServiceClient(channel);
        return await Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
        {
            try
            {
                await client.ListCollectionsAsync(new ListCollectionsRequest());
                return StatusCode.OK;
            }
            catch (RpcException failure)
            {
                return failure.StatusCode;
            }
        }));
    }
}
