using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Probing;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cluster.Tests.Proxying;

/// <summary>The simulated clients have the habits that make the proxy necessary.</summary>
public sealed class ProbingClientTests
{
    // Puts the clients' deadlines far ahead: on a slow machine, a server's first answer takes more than five seconds.
    private readonly FakeTimeProvider clock = new(DateTimeOffset.UtcNow + Eventually.Limit);

    [Fact]
    public async Task Gateway_AfterAFailedCall_ProbesOverItsExistingConnection()
    {
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeerEndpoints: null);
        using var gateway = ProbingClient.ForGateway([$"127.0.0.1:{FreePorts.Take()}", server.Grpc.Authority], clock);

        // Without a reranker, this call is UNAVAILABLE although the probe succeeds.
        var call = () => gateway.CallAsync<GetRerankerResponse>("GetReranker", new GetRerankerRequest(), CancellationToken.None);

        await call.Should().ThrowAsync<RpcException>().WithMessage("*no reranker*");
        gateway.ConnectionCount.Should().Be(1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Worker_AfterAFailedHeartbeat_ProbesOverANewConnection()
    {
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeerEndpoints: null);
        using var worker = ProbingClient.ForWorker([server.Grpc.Authority], clock);

        var call = () => worker.CallAsync<HeartbeatResponse>("Heartbeat", new HeartbeatRequest { WorkerId = "malformed" }, CancellationToken.None);

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.InvalidArgument);
        worker.ConnectionCount.Should().Be(2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Clients_WhoseFirstAddressIsSilent_AreNotServedByTheSecond()
    {
        await using var server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System, mapPeerEndpoints: null);
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        string[] addresses = [silent.LocalEndpoint.ToString()!, server.Grpc.Authority];
        using var gateway = ProbingClient.ForGateway(addresses, TimeProvider.System);
        using var worker = ProbingClient.ForWorker(addresses, TimeProvider.System);
        using var stop = new CancellationTokenSource();

        var gatewayCall = gateway.CallAsync<ListRerankersResponse>("ListRerankers", new ListRerankersRequest(), stop.Token);
        var workerStart = () => worker.CallAsync<ListWorkersResponse>("ListWorkers", new ListWorkersRequest(), CancellationToken.None);

        await workerStart.Should().ThrowAsync<RpcException>().WithMessage("*no address passed its probe*");
        await stop.CancelAsync();
        await FluentActions.Awaiting(() => gatewayCall).Should().ThrowAsync<OperationCanceledException>("the gateway was still waiting for its probe");
    }
}
