using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>Tests how a follower batches the heartbeats that it forwards to the leader.</summary>
public sealed class HeartbeatForwardingTests : IAsyncDisposable
{
    private readonly Channel<Batch> unreadBatches = Channel.CreateUnbounded<Batch>();
    private readonly ConcurrentQueue<Batch> allBatches = [];
    private readonly LeaderMonitor leaderMonitor = new();
    private readonly ProposalQueue queue;
    private readonly ProposalBatcher batcher;
    private long costPerCommand;

    public HeartbeatForwardingTests()
    {
        queue = new ProposalQueue(100, TimeProvider.System, _ => costPerCommand);
        batcher = new ForwardingFollower(HandleProposeAsync).CreateBatcher(queue, leaderMonitor, TimeProvider.System);
        batcher.Start();
    }

    public async ValueTask DisposeAsync()
    {
        RespondToAllBatches();
        await batcher.DisposeAsync();
        leaderMonitor.Dispose();
    }

    [Fact]
    public async Task Heartbeats_QueuedWhileABatchIsInFlight_AreSentTogetherInTheNextBatch()
    {
        var heartbeats = new List<PendingProposal> { Enqueue(CreateHeartbeat(1)) };
        var firstBatch = await ReadNextBatchAsync();
        heartbeats.AddRange([Enqueue(CreateHeartbeat(2)), Enqueue(CreateHeartbeat(3)), Enqueue(CreateHeartbeat(4))]);

        firstBatch.Respond();
        var secondBatch = await ReadNextBatchAsync();
        secondBatch.Respond();

        firstBatch.Proposals.Should().ContainSingle();
        secondBatch.Proposals.Select(proposal => ((RecordHeartbeat)proposal.Command).WorkerId).Should().Equal(2, 3, 4);
        await Task.WhenAll(heartbeats.Select(pending => pending.Completion)).WaitAsync(TestWait.Timeout);
    }

    [Fact]
    public async Task CostlyHeartbeats_AreSentInSeveralBatchesAtOnce()
    {
        using var inFlight = Enqueue(CreateHeartbeat(1));
        var firstBatch = await ReadNextBatchAsync();
        costPerCommand = ApplyCost.MaxPerEntry / 2;
        for (var id = 2UL; id <= 5; id++)
        {
            _ = Enqueue(CreateHeartbeat(id));
        }

        firstBatch.Respond();

        (await ReadNextBatchAsync()).Proposals.Should().HaveCount(2);
        (await ReadNextBatchAsync()).Proposals.Should().HaveCount(2);
    }

    [Fact]
    public async Task NonHeartbeatProposal_WhileABatchIsInFlight_IsSentImmediatelyWithTheWaitingHeartbeats()
    {
        using var inFlight = Enqueue(CreateHeartbeat(1));
        _ = await ReadNextBatchAsync(); // The leader does not answer this batch.
        using var waiting = Enqueue(CreateHeartbeat(2));

        using var removal = Enqueue(new RemoveWorker(3));
        var secondBatch = await ReadNextBatchAsync();
        secondBatch.Respond();

        secondBatch.Proposals.Select(proposal => proposal.Command).Should().SatisfyRespectively(
            heartbeat => heartbeat.Should().BeOfType<RecordHeartbeat>(), other => other.Should().BeOfType<RemoveWorker>());
        await Task.WhenAll(waiting.Completion, removal.Completion).WaitAsync(TestWait.Timeout);
        inFlight.IsCompleted.Should().BeFalse();
    }

    [Fact]
    public async Task Stop_WithACancelledToken_RefusesTheWaitingHeartbeats()
    {
        using var inFlight = Enqueue(CreateHeartbeat(1));
        _ = await ReadNextBatchAsync(); // The leader does not answer this batch.
        using var waiting = Enqueue(CreateHeartbeat(2));

        var stopTask = batcher.StopAsync(new CancellationToken(canceled: true));

        await FluentActions.Awaiting(() => waiting.Completion.WaitAsync(TestWait.Timeout))
            .Should().ThrowAsync<ReplicationException>().WithMessage("this node is stopping*");
        RespondToAllBatches();
        await stopTask.WaitAsync(TestWait.Timeout);
    }

    private Task<ProposeResponse> HandleProposeAsync(ProposeRequest request)
    {
        var batch = new Batch(CommandBatchCodec.ReadProposals(new ReadOnlySequence<byte>(request.Proposals.Memory)));
        allBatches.Enqueue(batch);
        _ = unreadBatches.Writer.TryWrite(batch);
        return batch.Response;
    }

    private Task<Batch> ReadNextBatchAsync() => unreadBatches.Reader.ReadAsync().AsTask().WaitAsync(TestWait.Timeout);

    private void RespondToAllBatches()
    {
        foreach (var batch in allBatches)
        {
            batch.Respond();
        }
    }

    private static RecordHeartbeat CreateHeartbeat(ulong workerId) => new(workerId, WorkerLoad.None, [], [], [], []);

    private PendingProposal Enqueue(Command command) =>
        queue.Enqueue(new StateMachine.Commands.Proposal(Guid.NewGuid(), command), CancellationToken.None);

    /// <summary>A batch that the leader has received. The test decides when to answer it.</summary>
    private sealed record Batch(ImmutableArray<StateMachine.Commands.Proposal> Proposals)
    {
        private readonly TaskCompletionSource<ProposeResponse> response = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<ProposeResponse> Response => response.Task;

        public void Respond()
        {
            var outcomes = new ArrayBufferWriter<byte>();
            CommandBatchCodec.WriteOutcomes([.. Proposals.Select(_ => CommandOutcome.Accepted())], 1, outcomes);
            _ = response.TrySetResult(new ProposeResponse { Index = 1, Outcomes = ByteString.CopyFrom(outcomes.WrittenSpan) });
        }
    }
}
