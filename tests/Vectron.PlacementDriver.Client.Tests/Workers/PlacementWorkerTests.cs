using System.Collections.Concurrent;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests.Workers;

public sealed class PlacementWorkerTests
{
    private const string SingleAssignmentJson = """
        [{"shard_info":{"shard_id":2,"collection":"docs","key_range_start":1152921504606846976,"key_range_end":18446744073709551615,
        "replicas":[2,3],"leader_id":3,"epoch":4,"dimension":8,"distance":"dot","bootstrapped":true,"bootstrap_members":null},
        "initial_members":{"2":"a:1","3":"b:1"},"bootstrap":true,"unknown":1}]
        """;

    private readonly ConcurrentQueue<ImmutableArray<ShardAssignment>> appliedAssignmentLists = [];
    private readonly ConcurrentQueue<string> refusals = [];
    private readonly ConcurrentQueue<string> heartbeatWorkerIds = [];

    [Fact]
    public async Task Run_AppliesEachNewAssignmentListOnceAndSkipsEmptyOrOlderLists()
    {
        var responses = new Queue<HeartbeatResponse>(
        [
            new() { Ok = true, AssignmentsEpoch = 5, Message = "[]" },
            new() { Ok = true, AssignmentsEpoch = 6, Message = SingleAssignmentJson },
            new() { Ok = true, AssignmentsEpoch = 6, Message = SingleAssignmentJson },
            new() { Ok = true, AssignmentsEpoch = 4, Message = SingleAssignmentJson.Replace("\"epoch\":4", "\"epoch\":3", StringComparison.Ordinal) },
            new() { Message = "worker '7' is unknown" },
            new() { Ok = true, AssignmentsEpoch = 7, Message = "not a list" },
            new() { Ok = true, AssignmentsEpoch = 7, Message = SingleAssignmentJson.Replace("\"epoch\":4", "\"epoch\":5", StringComparison.Ordinal) },
        ]);
        await using var node = await FakeDriverNode.StartAsync(request => Respond(request, responses));
        await using var client = PatientClient.Create(node.Address);
        using var cancellation = new CancellationTokenSource();
        var worker = new PlacementWorker(
            client,
            new WorkerCallbacks
            {
                Describe = () => new RegisterWorkerRequest { GrpcAddress = "a:2", RaftAddress = "a:1" },
                Report = () => new HeartbeatRequest { VectorCount = 5 },
                Apply = (list, _) =>
                {
                    appliedAssignmentLists.Enqueue(list);
                    return appliedAssignmentLists.Count == 2 ? cancellation.CancelAsync() : Task.CompletedTask;
                },
                Refused = refusals.Enqueue,
            },
            TimeSpan.FromMilliseconds(1));

        await FluentActions.Awaiting(() => worker.RunAsync(cancellation.Token)).Should().ThrowAsync<OperationCanceledException>();

        worker.WorkerId.Should().Be(7);
        appliedAssignmentLists.Select(list => list.Single().Epoch).Should().Equal(4, 5);
        appliedAssignmentLists.First().Single().Should().BeEquivalentTo(new ShardAssignment(
            2,
            "docs",
            new Routing.KeyRange(1152921504606846976, ulong.MaxValue),
            4,
            8,
            "dot",
            [2, 3],
            3,
            ImmutableSortedDictionary<ulong, string>.Empty.Add(2, "a:1").Add(3, "b:1"),
            Bootstrap: true)
        {
            NodeId = 7,
        });
        refusals.Should().SatisfyRespectively(
            first => first.Should().Be("worker '7' is unknown"),
            second => second.Should().Contain("the list of assignments cannot be read"));
        heartbeatWorkerIds.Should().OnlyContain(workerId => workerId == "7");
    }

    [Theory]
    [InlineData(StatusCode.Unauthenticated, 1)]
    [InlineData(StatusCode.PermissionDenied, 1)]
    [InlineData(StatusCode.Unavailable, 0)]
    [InlineData(StatusCode.ResourceExhausted, 0)]
    public async Task Run_AfterAFailedHeartbeat_ContinuesAndReportsOnlyRefusedCredentials(StatusCode status, int count)
    {
        var heartbeatCount = 0;
        await using var node = await FakeDriverNode.StartAsync(request => request switch
        {
            RegisterWorkerRequest => new RegisterWorkerResponse { WorkerId = "7", Success = true },
            _ when ++heartbeatCount == 1 => throw new RpcException(new Status(status, "the node's reason")),
            _ => new HeartbeatResponse { Ok = true, Message = SingleAssignmentJson },
        });
        await using var client = PatientClient.Create(node.Address);
        using var cancellation = new CancellationTokenSource();
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest(),
            Report = () => new HeartbeatRequest(),
            Apply = (_, _) => cancellation.CancelAsync(),
            Refused = refusals.Enqueue,
        };
        var worker = new PlacementWorker(client, callbacks, TimeSpan.FromMilliseconds(1));

        var run = () => worker.RunAsync(cancellation.Token).WaitAsync(Eventually.Limit);

        await run.Should().ThrowAsync<OperationCanceledException>();
        refusals.Should().HaveCount(count);
        Assert.All(refusals, refusal => refusal.Should().Contain("the node's reason"));
    }

    private IMessage Respond(IMessage request, Queue<HeartbeatResponse> responses)
    {
        if (request is RegisterWorkerRequest)
        {
            return new RegisterWorkerResponse { WorkerId = "7", Success = true };
        }

        heartbeatWorkerIds.Enqueue(((HeartbeatRequest)request).WorkerId);
        return responses.Count > 1 ? responses.Dequeue() : responses.Peek();
    }
}
