using System.Net.Sockets;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.Testing;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class SuspectWorkerCallsTests : ServiceFixture
{
    private static readonly HeartbeatRequest Heartbeat = new() { WorkerId = "2" };

    // RFC 9113, section 6.8. A gRPC client in Go or JavaScript sends this when it closes a channel.
    private static readonly byte[] GoAwayFrame = [0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    private ClosedConnectionMonitor Monitor => Server.Services.GetRequiredService<ClosedConnectionMonitor>();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ClosedConnection_TakesTheWorkerOutOfTheRoutesUntilItsNextHeartbeat(bool sendsGoAway)
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        (await GetAddressesAsync()).Should().Contain("worker-2:9090");

        await UseConnectionAsync(socket => sendsGoAway ? socket.SendAsync(GoAwayFrame) : Task.CompletedTask);
        await Eventually.TrueAsync(() => Monitor.PendingCount == 1);
        Time.Advance(TimeSpan.FromMilliseconds(500));

        // The scheduler may start its wait after the clock has advanced. All these steps together stay below suspect_after_ms.
        await Eventually.TrueAsync(() =>
        {
            Time.Advance(TimeSpan.FromMilliseconds(0.5));
            return Replication.Current.Workers[2].IsSuspect;
        });

        (await GetAddressesAsync()).Should().BeEquivalentTo("worker-1:9090", "worker-3:9090");
        (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().OnlyContain(worker => worker.Healthy);
        var described = await new Admin.WorkerService.WorkerServiceClient(Server.Channel).DescribeWorkersAsync(new Admin.DescribeWorkersRequest());
        described.Workers.Select(worker => worker.Suspect).Should().Equal(false, true, false);
        StateMessages.Of(Replication.Current.Workers[2]).Suspect.Should().BeTrue();
        PageWorker.Of(new PageState(new EvaluatedState(Replication.Current, HealthReport.Of(Replication.Current))), Replication.Current.Workers[2]).Suspect.Should().BeTrue();
        StateSummary.Of(Replication.Current).SuspectWorkerCount.Should().Be(1);

        await Client.HeartbeatAsync(Heartbeat);
        (await GetAddressesAsync()).Should().Contain("worker-2:9090");
    }

    [Fact]
    public async Task ConnectionThatTheNodeCloses_IsIgnored()
    {
        await AddWorkersAsync(2);

        await UseConnectionAsync(_ => Server.StopAsync());

        Monitor.PendingCount.Should().Be(0);
    }

    // Sends two heartbeats on a new connection, runs the action and closes the connection.
    private async Task UseConnectionAsync(Func<Socket, Task> beforeClose)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(Server.Grpc.Host, Server.Grpc.Port);
        using var handler = new SocketsHttpHandler { ConnectCallback = (_, _) => ValueTask.FromResult<Stream>(new NetworkStream(socket, ownsSocket: true)) };
        using var channel = GrpcChannel.ForAddress(Server.Grpc, new GrpcChannelOptions { HttpHandler = handler });
        var client = new PlacementService.PlacementServiceClient(channel);
        await client.HeartbeatAsync(Heartbeat);
        await client.HeartbeatAsync(Heartbeat);
        await beforeClose(socket);
    }

    private async Task<string[]> GetAddressesAsync() =>
        [.. (await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" })).Shards.SelectMany(shard => shard.ReplicaGrpcAddresses).Distinct()];
}
