using System.Collections.Concurrent;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

public sealed class ReplayRunTests
{
    // The original driver has known bugs, so the contract checks must find them in its recorded responses.
    [Fact]
    public async Task Run_AgainstRecordedResponses_FindsBugsOfTheOriginalDriver()
    {
        var calls = TraceFile.Read(RecordedTrace.Path);
        await using var node = await FakeDriverNode.StartAsync(CreateRecordedResponseHandler(calls));

        var report = await RunAsync(calls, node.Address);

        report.PlayedCalls.Should().Be(calls.Length);
        report.Breaches.Select(breach => breach.CheckName).Distinct().Should()
            .Contain("assignment-order").And.Contain("key-ranges")
            .And.NotContain("assignment-format").And.NotContain("registration").And.NotContain("shard-ids");
        report.Breaches.Should().Contain(breach => breach.Location.StartsWith("line ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_OneNodeUnavailable_RetriesOnAnotherNode()
    {
        var calls = TraceFile.Read(RecordedTrace.Path)[..4];
        var servedCount = 0;
        await using var failingNode = await FakeDriverNode.StartFailingAsync(StatusCode.Unavailable);
        await using var healthyNode = await FakeDriverNode.StartAsync((request, context) =>
        {
            Interlocked.Increment(ref servedCount);
            return CreateRecordedResponseHandler(calls)(request, context);
        });

        var report = await RunAsync(calls, failingNode.Address, healthyNode.Address);

        report.Retries.Should().BeGreaterThan(0);
        report.Calls.Should().Contain(call => call.Status == StatusCode.Unavailable);
        servedCount.Should().BeGreaterThan(calls.Length);
        report.UnavailableNodes.Should().Equal(failingNode.Address);
    }

    [Fact]
    public async Task Run_NonEmptyDriver_IsRefused()
    {
        var calls = TraceFile.Read(RecordedTrace.Path);
        await using var node = await FakeDriverNode.StartAsync(request => request is ListWorkersRequest
            ? new ListWorkersResponse { Workers = { new WorkerInfo { WorkerId = "1" } } }
            : new ListCollectionsResponse());

        var run = () => RunAsync(calls, node.Address);

        await run.Should().ThrowAsync<DriverNotEmptyException>().WithMessage("*workers: 1,*");
    }

    private static Task<ReplayReport> RunAsync(ImmutableArray<TraceCall> calls, params string[] addresses) =>
        new ReplayRun([.. addresses], lookupsPerCollection: 2).RunAsync(calls, CancellationToken.None);

    // Returns the recorded response to each request. Identical requests get their responses in the recorded order.
    private static FakeDriverNode.Handler CreateRecordedResponseHandler(ImmutableArray<TraceCall> calls)
    {
        var responsesByRequest = new ConcurrentDictionary<IMessage, Queue<IMessage>>();
        foreach (var call in calls)
        {
            responsesByRequest.GetOrAdd(call.Request, _ => new Queue<IMessage>()).Enqueue(call.Response!);
        }

        // The first two calls check that the driver is empty. They are not part of the recording.
        var callCount = 0;
        return (request, _) =>
        {
            if (Interlocked.Increment(ref callCount) <= 2)
            {
                return Task.FromResult<IMessage>(
                    request is ListWorkersRequest ? new ListWorkersResponse() : new ListCollectionsResponse());
            }

            return responsesByRequest.TryGetValue(request, out var queue) && queue.TryDequeue(out var response)
                ? Task.FromResult(response)
                : throw new RpcException(new Status(StatusCode.NotFound, "not recorded"));
        };
    }
}
