using System.Collections.Concurrent;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Tests;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Replay;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

public sealed class ReplayRunTests
{
    // The recorded driver has known bugs, so replaying its own answers must detect them.
    [Fact]
    public async Task Run_AgainstTheRecordedAnswers_FindsTheOriginalDriversBugs()
    {
        var calls = TraceFile.Read(RecordedTrace.Path);
        await using var node = await FakeDriverNode.StartAsync(RecordedAnswers(calls));

        var report = await RunAsync(calls, node.Address);

        report.Played.Should().Be(calls.Length);
        report.Breaches.Select(breach => breach.Check).Distinct().Should()
            .Contain("assignment-order").And.Contain("key-ranges")
            .And.NotContain("assignment-format").And.NotContain("registration").And.NotContain("shard-ids");
        report.Breaches.Should().Contain(breach => breach.Where.StartsWith("line ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_OneNodeUnavailable_RetriesOnAnother()
    {
        var calls = TraceFile.Read(RecordedTrace.Path)[..4];
        var served = 0;
        await using var failing = await FakeDriverNode.StartRefusingAsync(StatusCode.Unavailable);
        await using var serving = await FakeDriverNode.StartAsync((request, context) =>
        {
            Interlocked.Increment(ref served);
            return RecordedAnswers(calls)(request, context);
        });

        var report = await RunAsync(calls, failing.Address, serving.Address);

        report.Repetitions.Should().BeGreaterThan(0);
        report.Calls.Should().Contain(call => call.Status == StatusCode.Unavailable);
        served.Should().BeGreaterThan(calls.Length);
        report.UnavailableNodes.Should().Equal(failing.Address);
    }

    [Fact]
    public async Task Run_NonEmptyDriver_IsRefused()
    {
        var calls = TraceFile.Read(RecordedTrace.Path);
        await using var node = await FakeDriverNode.StartAsync(request => request is ListWorkersRequest
            ? new ListWorkersResponse { Workers = { new WorkerInfo { WorkerId = "1" } } }
            : new ListCollectionsResponse());

        var run = () => RunAsync(calls, node.Address);

        await run.Should().ThrowAsync<UsedDriverException>().WithMessage("*1 workers*");
    }

    private static Task<ReplayReport> RunAsync(ImmutableArray<TraceCall> calls, params string[] addresses) =>
        new ReplayRun(
            new ReplayOptions { Addresses = [.. addresses], Speed = null, Lookups = 2 },
            TimeProvider.System).RunAsync(calls, null, CancellationToken.None);

    // Returns the recorded answer to each request. Identical requests get their answers in the recorded order.
    private static FakeDriverNode.Handler RecordedAnswers(ImmutableArray<TraceCall> calls)
    {
        var answers = new ConcurrentDictionary<IMessage, Queue<IMessage>>();
        foreach (var call in calls)
        {
            answers.GetOrAdd(call.Request, _ => new Queue<IMessage>()).Enqueue(call.Response!);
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

            return answers.TryGetValue(request, out var queue) && queue.TryDequeue(out var answer)
                ? Task.FromResult(answer)
                : throw new RpcException(new Status(StatusCode.NotFound, "not recorded"));
        };
    }
}
