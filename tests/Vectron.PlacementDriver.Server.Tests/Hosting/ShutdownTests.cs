using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class ShutdownTests : ServiceFixture
{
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
        var refusalStatus = await WaitForRefusalAsync();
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
        await WaitForRefusalAsync();
        Time.Advance(TimeSpan.FromSeconds(4));
        Replication.Resume();

        await FluentActions.Awaiting(() => stopTask).Should().ThrowAsync<TimeoutException>();
        await inFlightCall;
    }

    // The first refusal shows that the gate is closed.
    private async Task<Status> WaitForRefusalAsync()
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        while (true)
        {
            timeout.IsCancellationRequested.Should().BeFalse("the server should refuse calls");
            try
            {
                await Client.ListWorkersAsync(
                    new ListWorkersRequest(), deadline: TimeProvider.System.GetUtcNow().AddMilliseconds(200).UtcDateTime);
            }
            catch (RpcException exception) when (exception.StatusCode == StatusCode.Unavailable)
            {
                return exception.Status;
            }
            catch (RpcException waiting) when (waiting.StatusCode == StatusCode.DeadlineExceeded)
            {
                // The gate was still open, and the paused replication host held the call.
            }
        }
    }
}
