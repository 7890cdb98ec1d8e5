using System.Collections.Concurrent;
using Google.Protobuf;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests.Workers;

public sealed class PlacementWorkerRejoinTests
{
    private const ulong WorkerId = 7;
    private const ulong SecondId = (2UL << 32) | WorkerId;
    private const ulong ThirdId = (3UL << 32) | WorkerId;

    private readonly ConcurrentQueue<ulong?> reportedIds = [];

    [Fact]
    public async Task Run_ListNamesANewNodeId_ReportsItOnlyAfterApplyHasSucceeded()
    {
        ulong?[] listedIds = [null, SecondId, SecondId, ThirdId, SecondId, SecondId];
        var appliedIds = new List<ulong>();
        using var cancellation = new CancellationTokenSource();
        await using var node = await FakeDriverNode.StartAsync(request => Respond(request, listedIds));
        await using var client = PatientClient.Create(node.Address);
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest(),
            Report = () =>
            {
                if (reportedIds.Count == listedIds.Length)
                {
                    cancellation.Cancel();
                }

                return new HeartbeatRequest { RunningShards = { 2 } };
            },
            Apply = (list, _) =>
            {
                appliedIds.Add(list.Single().NodeId);
                return appliedIds.Count == 2 ? throw new IOException("the erase failed") : Task.CompletedTask;
            },
        };
        var worker = new PlacementWorker(client, callbacks, TimeSpan.FromMilliseconds(1));

        var run = () => worker.RunAsync(cancellation.Token).WaitAsync(Eventually.Limit);

        await run.Should().ThrowAsync<OperationCanceledException>();
        appliedIds.Should().Equal(WorkerId, SecondId, SecondId, ThirdId, SecondId);
        reportedIds.Should().Equal(null, null, null, SecondId, ThirdId, ThirdId);
    }

    [Theory]
    [InlineData(true, SecondId)]
    [InlineData(false, ThirdId)]
    public async Task Run_HigherIdIsAlreadyAMember_ForbidsTheEraseAndKeepsTheIdOfARunningCopy(bool runs, ulong reported)
    {
        ulong?[] listedIds = [SecondId, ThirdId, ThirdId];
        var mayErase = new List<bool>();
        using var cancellation = new CancellationTokenSource();
        await using var node = await FakeDriverNode.StartAsync(request => Respond(request, listedIds, ThirdId));
        await using var client = PatientClient.Create(node.Address);
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest(),
            Report = () =>
            {
                if (reportedIds.Count == listedIds.Length)
                {
                    cancellation.Cancel();
                }

                // A disk that has the third id skips the shard until the list names that id.
                var isSkipped = !runs && mayErase.Count < 2;
                return isSkipped ? new HeartbeatRequest() : new HeartbeatRequest { RunningShards = { 2 } };
            },
            Apply = (list, _) =>
            {
                mayErase.Add(list.Single().MayErase);
                return Task.CompletedTask;
            },
        };
        var worker = new PlacementWorker(client, callbacks, TimeSpan.FromMilliseconds(1));

        var run = () => worker.RunAsync(cancellation.Token).WaitAsync(Eventually.Limit);

        await run.Should().ThrowAsync<OperationCanceledException>();
        mayErase.Should().Equal(true, false);
        reportedIds.Last().Should().Be(reported);
    }

    private IMessage Respond(IMessage request, ulong?[] listedIds, ulong member = 1)
    {
        if (request is not HeartbeatRequest heartbeat)
        {
            return new RegisterWorkerResponse { WorkerId = $"{WorkerId}", Success = true };
        }

        var field = listedIds[reportedIds.Count] is { } nodeId ? $"\"node_id\":{nodeId}," : "";
        reportedIds.Enqueue(heartbeat.ShardNodes.SingleOrDefault()?.NodeId);
        var list = $$$"""[{ {{{field}}} "shard_info":{"shard_id":2,"replicas":[{{{member}}}]}}]""";
        return new HeartbeatResponse { Ok = true, Message = list };
    }
}
