using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Defences.Rates;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests that rate and connection limits affect only the callers that exceed them.</summary>
public sealed class LimitTests : IDisposable
{
    private readonly List<HttpClient> clients = [];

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
        GetRefusals(server).Should().Equal("WorkerRate: worker/w1.test:9191 at 127.0.0.1");
    }

    [Fact]
    public async Task RateLimit_ExceededByAnAnonymousCaller_RefusesTheExcessCalls()
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options with { WorkerRateLimit = 1 });

        (await SendCallsAsync(authority, server, identityUri: null, 50)).Should().Contain(StatusCode.ResourceExhausted)
            .And.Contain(StatusCode.Unauthenticated)
            .And.OnlyContain(status => status == StatusCode.Unauthenticated || status == StatusCode.ResourceExhausted);
        GetRefusals(server).Should().BeEmpty("a stranger must not degrade the cluster");
    }

    [Theory]
    [InlineData("gateway", "-gateway-rate-limit")]
    [InlineData("operator", "-gateway-rate-limit")]
    [InlineData("worker", "-worker-rate-limit")]
    public void RateLimit_IsNamedToTheRefusedCaller(string role, string flag)
    {
        Identity.TryParseRoleAndName(role, "name", out var caller).Should().BeTrue();

        CallerRateLimiter.DescribeRefusal(caller).Should().EndWith($"raise {flag}");
    }

    [Fact]
    public async Task Connections_ToAllListeners_ShareOneLimit()
    {
        await using var server = await StartWithTenConnectionsAsync();

        (await CountServedConnectionsAsync(server.Grpc, HttpVersion.Version20, attempts: 5)).Should().Be(5);
        (await CountServedConnectionsAsync(server.Http, HttpVersion.Version11, attempts: 10)).Should().Be(4);
        (await CountServedConnectionsAsync(server.Grpc, HttpVersion.Version20, attempts: 1)).Should().Be(0);
        (await CountServedConnectionsAsync(server.Raft, HttpVersion.Version20, attempts: 2))
            .Should().Be(1, "the last connection is reserved for other nodes");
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

    [Theory]
    [InlineData(100, 20_000)]
    [InlineData(30_000, 30_000)]
    public async Task HealthChecks_FromOneAddress_HaveTheirOwnHigherLimit(int workerLimit, int checkLimit)
    {
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority,
            new InMemoryReplicationHost(TimeProvider.System),
            options => options with { WorkerRateLimit = workerLimit });
        var limiter = server.Services.GetRequiredService<CallerRateLimiter>();

        var allowedCount = Enumerable.Range(0, 10_000_000)
            .TakeWhile(_ => limiter.TryAcquire(identity: null, IPAddress.Loopback, allowsAnonymous: true))
            .Count();

        allowedCount.Should().BeInRange(checkLimit, 10_000_000 - 1);
    }

    [Fact]
    public async Task Connections_BeyondTheLimit_AreClosedUntilAnotherEnds()
    {
        await using var server = await StartWithTenConnectionsAsync();

        (await CountServedConnectionsAsync(server.Grpc, HttpVersion.Version20, attempts: 12))
            .Should().Be(8, "two connections are reserved for health checks and other nodes");

        GetRefusals(server).Should().Equal("Connections: a caller at 127.0.0.1");
        (await IsServedAsync(clients[0])).Should().BeTrue("open connections keep working");
        clients[0].Dispose();
        await Eventually.TrueAsync(() => IsServedAsync(clients[^1]), () => "a refused client should get the free slot");
    }

    public void Dispose() => clients.ForEach(client => client.Dispose());

    private static IEnumerable<string> GetRefusals(RunningServer server) =>
        server.Services.GetRequiredService<LimitRefusalTracker>().Describe()
            .Select(refusal => $"{refusal.Limit}: {refusal.Client}");

    private static Task<RunningServer> StartWithTenConnectionsAsync() => RunningServer.StartAsync(
        new InMemoryReplicationHost(TimeProvider.System),
        TimeProvider.System,
        mapPeerEndpoints: null,
        options => options with { MaxConnections = 10 });

    // Each client opens one connection, and keeps it open.
    private async Task<int> CountServedConnectionsAsync(Uri listener, Version httpVersion, int attempts)
    {
        var servedCount = 0;
        for (var attempt = 0; attempt < attempts; attempt++)
        {
            clients.Add(new HttpClient
            {
                BaseAddress = listener,
                DefaultRequestVersion = httpVersion,
                DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            });
            servedCount += await IsServedAsync(clients[^1]) ? 1 : 0;
        }

        return servedCount;
    }

    // Any status shows that the connection is served, even "not found".
    private static async Task<bool> IsServedAsync(HttpClient client)
    {
        try
        {
            using var response = await client.GetAsync(new Uri("/healthz", UriKind.Relative));
            return true;
        }
        catch (Exception closed) when (closed is HttpRequestException or IOException or SocketException)
        {
            return false;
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
