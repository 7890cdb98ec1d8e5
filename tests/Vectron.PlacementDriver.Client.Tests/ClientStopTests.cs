using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The library's background loops never fail the stop of the application that hosts them.</summary>
public sealed class ClientStopTests
{
    private const string AssignmentsJson = """
        [{"shard_info":{"shard_id":2,"collection":"docs","key_range_start":0,"key_range_end":9,"replicas":[7],
        "leader_id":7,"epoch":4,"dimension":8,"distance":"dot"},"initial_members":{"7":"a:1"},"bootstrap":true}]
        """;

    private readonly IOException failure = new("the store is closed");

    [Theory]
    [InlineData(nameof(WorkerCallbacks.Report))]
    [InlineData(nameof(WorkerCallbacks.Apply))]
    public async Task Worker_CallbackFailsDuringTheStop_EndsAsCancelledWithTheCause(string callback)
    {
        using var stop = new CancellationTokenSource();

        var thrown = await Record.ExceptionAsync(() => RunWorkerAsync(callback, stop.Cancel, stop.Token));

        thrown.Should().BeOfType<OperationCanceledException>().Which.InnerException.Should().BeSameAs(failure);
    }

    [Fact]
    public async Task Worker_ReportFailsWithoutAStop_ThrowsTheFailure()
    {
        var thrown = await Record.ExceptionAsync(
            () => RunWorkerAsync(nameof(WorkerCallbacks.Report), () => { }, CancellationToken.None));

        thrown.Should().BeSameAs(failure);
    }

    [Fact]
    public async Task RouteCache_AfterItsWatchHasFailed_CanBeDisposedTwice()
    {
        await using var node = await StartNodeAsync();
        await using var client = Connect(node);
        var cache = new RouteCache(client);
        await Assert.ThrowsAsync<PlacementDriverException>(() => cache.WaitUntilReadyAsync());

        await cache.DisposeAsync();
        await cache.DisposeAsync();
    }

    private static Task<FakeDriverNode> StartNodeAsync() => FakeDriverNode.StartAsync(request =>
        request is RegisterWorkerRequest
            ? new RegisterWorkerResponse { WorkerId = "7", Success = true }
            : new HeartbeatResponse { Ok = true, Message = AssignmentsJson });

    private static PlacementDriverClient Connect(FakeDriverNode node) =>
        new(new PlacementDriverClientOptions { Addresses = [node.Address] });

    private async Task RunWorkerAsync(string failingCallback, Action beforeFailure, CancellationToken cancellationToken)
    {
        await using var node = await StartNodeAsync();
        await using var client = Connect(node);
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest { GrpcAddress = "a:2", RaftAddress = "a:1" },
            Report = () => failingCallback == nameof(WorkerCallbacks.Report) ? throw Fail() : new HeartbeatRequest(),
            Apply = (_, _) => throw Fail(),
            Refused = Assert.Fail,
        };
        await new PlacementWorker(client, callbacks).RunAsync(cancellationToken);

        IOException Fail()
        {
            beforeFailure();
            return failure;
        }
    }
}
