using System.Net.NetworkInformation;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class ShutdownTests : ServiceFixture
{
    private const byte EndStream = 1;
    private const byte EndHeaders = 4;

    // The tests use the gate to count the calls in flight. Counting the commands that reach the replication host would
    // not work, because background tasks also send commands.
    private CallGate Gate => Server.Services.GetRequiredService<CallGate>();

    [Fact]
    public async Task Stop_LetsCallsInFlightFinishAndRefusesNewOnes()
    {
        Replication.Pause();
        var inFlightCall = Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" });
        await Eventually.TrueAsync(() => Gate.InFlightCount == 1);

        var stopTask = Server.StopAsync();
        await Eventually.TrueAsync(() => Gate.IsClosed);
        var newCall = () => Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync;
        var refusalStatus = (await newCall.Should().ThrowAsync<RpcException>()).Which.Status;
        stopTask.IsCompleted.Should().BeFalse("a call is in flight");
        using var http = new HttpClient();
        var readinessResponse = await http.GetAsync(new Uri(Server.Http, "/readyz"));
        Replication.Resume();

        (await inFlightCall).WorkerId.Should().Be("1");
        await stopTask;
        refusalStatus.StatusCode.Should().Be(StatusCode.Unavailable);
        ((int)readinessResponse.StatusCode).Should().Be(503);
        (await readinessResponse.Content.ReadAsStringAsync()).Should().Be("stopping\n");
    }

    [Fact]
    public async Task Stop_WithAHangingCall_StopsWaitingAfterHalfOfTheShutdownTimeout()
    {
        Replication.Pause();
        var inFlightCall = Client.ListWorkersAsync(new ListWorkersRequest());
        await Eventually.TrueAsync(() => Gate.InFlightCount == 1);

        var stopTask = Server.StopAsync();
        await Eventually.TrueAsync(() => Gate.IsClosed);
        Time.Advance(TimeSpan.FromSeconds(4));
        Replication.Resume();

        await FluentActions.Awaiting(() => stopTask).Should().ThrowAsync<TimeoutException>();
        await inFlightCall;
    }

    [LinuxFact("binds 127.0.0.66")]
    public async Task Stop_WhileACallIsInFlight_AsksItsClientToReconnect()
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        await using var connection = await RawHttp2Connection.ConnectAsync(Server.Grpc, timeout.Token);
        Replication.Pause();
        var headers = RawHttp2Connection.EncodeCallHeaders("ListWorkers");
        connection.WriteFrame(FrameType.Headers, EndHeaders, streamId: 1, headers);
        connection.WriteFrame(FrameType.Data, EndStream, streamId: 1, new byte[5]);
        await connection.FlushAsync(timeout.Token);
        await Eventually.TrueAsync(() => Gate.InFlightCount == 1);

        var stopTask = Server.StopAsync();
        while (await connection.ReadFrameTypeAsync(streamId: 0, timeout.Token) != FrameType.GoAway)
        {
            // Skip the other frames.
        }

        Replication.Resume();
        (await connection.ReadFrameTypeAsync(streamId: 1, timeout.Token)).Should().Be(FrameType.Headers);
        await connection.DisposeAsync();
        await stopTask;
    }

    [Fact]
    public async Task Call_ThatArrivesAfterTheGateHasClosed_IsRefused()
    {
        await Gate.CloseAsync();

        var call = () => Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync;

        await call.Should().ThrowAsync<RpcException>().WithMessage("*Unavailable*this node is stopping*");
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    [InlineData("0.0.0.0")]
    [Trait("Category", "Long")]
    public async Task Stop_ClosesOnlyTheClientsPort_WhileItWaitsForCalls(string host)
    {
        var address = new HostPort(host, FreePorts.Take());
        await using var server = await RunningServer.StartAsync(
            Replication, Time, mapPeerEndpoints: null, options => options with { GrpcListen = address });
        int[] ports = [address.Port, server.Raft.Port, server.Http.Port];
        var gate = server.Services.GetRequiredService<CallGate>();
        gate.TryEnter().Should().BeTrue();

        var stopTask = server.StopAsync();

        // A child process of another test can hold a copy of the socket for a moment.
        await Eventually.TrueAsync(() => !ports.All(IsOpen));
        ports.Where(IsOpen).Should().Equal(server.Raft.Port, server.Http.Port);
        gate.Leave();
        await stopTask;
    }

    private static bool IsOpen(int port) =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == port);
}
