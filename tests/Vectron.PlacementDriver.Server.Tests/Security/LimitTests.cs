using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests that rate and connection limits affect only the callers that exceed them.</summary>
public sealed class LimitTests
{
    [Fact]
    public async Task RateLimit_ExceededByOneIdentity_RefusesOnlyThatIdentity()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });

        var overLimitStatuses = await SendCallsAsync(authority, server, "vectron://1/worker/w1.test:9191", 50);
        var otherWorkerStatuses = await SendCallsAsync(authority, server, "vectron://1/worker/w2.test:9191", 1);
        var gatewayStatuses = await SendCallsAsync(authority, server, "vectron://1/gateway/edge", 50);

        overLimitStatuses.Should().Contain(StatusCode.OK).And.Contain(StatusCode.ResourceExhausted);
        overLimitStatuses.Should().OnlyContain(status => status == StatusCode.OK || status == StatusCode.ResourceExhausted);
        otherWorkerStatuses.Should().Equal(StatusCode.OK);
        gatewayStatuses.Should().OnlyContain(status => status == StatusCode.OK);
    }

    [Fact]
    public async Task RateLimit_ExceededByAnAnonymousCaller_RefusesTheExcessCalls()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });

        (await SendCallsAsync(authority, server, identityUri: null, 50)).Should().Contain(StatusCode.ResourceExhausted)
            .And.OnlyContain(status => status == StatusCode.Unauthenticated || status == StatusCode.ResourceExhausted);
    }

    [Fact]
    public async Task Connections_ToAllListeners_ShareOneLimit()
    {
        const int maxConnections = 10;
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeerEndpoints: null, options => options with { MaxConnections = maxConnections });
        var sockets = Enumerable.Range(0, 2 * maxConnections).Select(_ => new TcpClient()).ToList();
        try
        {
            var closedCount = 0;
            for (var i = 0; i < sockets.Count; i++)
            {
                var target = i % 2 == 0 ? server.Grpc : server.Http;
                await sockets[i].ConnectAsync(target.Host, target.Port);
                _ = ReadOneByteAsync(sockets[i]).ContinueWith(
                    read => read.Result == 0 ? Interlocked.Increment(ref closedCount) : 0, TaskScheduler.Default);
            }

            await Eventually.TrueAsync(() => Volatile.Read(ref closedCount) >= maxConnections);
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    [Fact]
    public async Task HealthCheck_FromAnAddressThatExceededItsRateLimit_IsAllowed()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });
        var limiter = server.Services.GetRequiredService<CallerRateLimiter>();

        Enumerable.Range(0, 20).Select(_ => limiter.TryAcquire(identity: null, IPAddress.Loopback, allowsAnonymous: false)).Should().Contain(false);

        limiter.TryAcquire(identity: null, IPAddress.Loopback, allowsAnonymous: true).Should().BeTrue();
    }

    [Fact]
    public async Task Connections_BeyondTheLimit_AreClosed()
    {
        const int maxConnections = 10;
        const int attempts = 30;
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeerEndpoints: null, options => options with { MaxConnections = maxConnections });
        var sockets = Enumerable.Range(0, attempts).Select(_ => new TcpClient()).ToList();
        try
        {
            var closedCount = 0;
            foreach (var socket in sockets)
            {
                await socket.ConnectAsync(server.Grpc.Host, server.Grpc.Port);
                _ = ReadOneByteAsync(socket).ContinueWith(
                    read => read.Result == 0 ? Interlocked.Increment(ref closedCount) : 0, TaskScheduler.Default);
            }

            await Eventually.TrueAsync(() => Volatile.Read(ref closedCount) >= attempts - maxConnections);
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }

    private static async Task<int> ReadOneByteAsync(TcpClient socket)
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

    private static async Task<StatusCode[]> SendCallsAsync(TestAuthority authority, RunningServer server, string? identityUri, int count)
    {
        using var channel = GrpcChannel.ForAddress(server.Grpc, new GrpcChannelOptions
        {
            HttpHandler = authority.CreateHttpHandler(identityUri is null ? null : authority.IssueCertificate(identityUri)),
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
