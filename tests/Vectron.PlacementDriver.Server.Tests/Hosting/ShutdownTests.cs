using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class ShutdownTests : ServiceFixture
{
    // The tests count calls at the gate instead of commands at the replication host, because background tasks also send
    // commands.
    private CallGate Gate => Server.Services.GetRequiredService<CallGate>();

    [Fact]
    public async Task Stop_LetsCallsInFlightFinishAndRefusesNewOnes()
    {
        Replication.Pause();
        var inFlight = Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" });
        await Eventually.TrueAsync(() => Gate.InFlight == 1);

        var stop = Server.StopAsync();
        var refused = await WaitForRefusalAsync();
        stop.IsCompleted.Should().BeFalse("a call is in flight");
        using var http = new HttpClient();
        var ready = await http.GetAsync(new Uri(Server.Http, "/readyz"));
        Replication.Resume();

        (await inFlight).WorkerId.Should().Be("1");
        await stop;
        refused.StatusCode.Should().Be(StatusCode.Unavailable);
        ((int)ready.StatusCode).Should().Be(503);
        (await ready.Content.ReadAsStringAsync()).Should().Be("stopping\n");
    }

    [Fact]
    public async Task Stop_WithAHangingCall_StopsWaitingAfterHalfOfTheShutdownTimeout()
    {
        Replication.Pause();
        var inFlight = Client.ListWorkersAsync(new ListWorkersRequest());
        await Eventually.TrueAsync(() => Gate.InFlight == 1);

        var stop = Server.StopAsync();
        await WaitForRefusalAsync();
        Time.Advance(TimeSpan.FromSeconds(4));
        Replication.Resume();

        await FluentActions.Awaiting(() => stop).Should().ThrowAsync<TimeoutException>();
        await inFlight;
    }

    // The first refusal shows that the gate is closed.
    private async Task<Status> WaitForRefusalAsync()
    {
        while (true)
        {
            try
            {
                await Client.ListWorkersAsync(
                    new ListWorkersRequest(), deadline: TimeProvider.System.GetUtcNow().AddMilliseconds(200).UtcDateTime);
            }
            catch (RpcException refusal) when (refusal.StatusCode == StatusCode.Unavailable)
            {
                return refusal.Status;
            }
            catch (RpcException waiting) when (waiting.StatusCode == StatusCode.DeadlineExceeded)
            {
                // The gate was still open, and the paused replication host held the call.
            }
        }
    }
}
