using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using Google.Protobuf;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>Tests how a follower batches the heartbeats that it forwards to the leader.</summary>
public sealed class FollowersHeartbeatsTests : IAsyncDisposable
{
    private readonly Channel<Batch> batches = Channel.CreateUnbounded<Batch>();
    private readonly ConcurrentQueue<Batch> allBatches = [];
    private readonly LeaderMonitor leaders = new();
    private readonly ProposalQueue queue = new(100, TimeProvider.System);
    private readonly ProposalBatcher batcher;

    public FollowersHeartbeatsTests()
    {
        batcher = new ForwardingFollower(Receive).CreateBatcher(queue, leaders, TimeProvider.System);
        batcher.Start();
    }

    public async ValueTask DisposeAsync()
    {
        AnswerAll();
        await batcher.DisposeAsync();
        leaders.Dispose();
    }

    [Fact]
    public async Task Heartbeats_WhileABatchIsInFlight_AreSentTogetherAfterIt()
    {
        var heartbeats = new List<PendingProposal> { Enqueue(Heartbeat(1)) };
        var first = await NextAsync();
        heartbeats.AddRange([Enqueue(Heartbeat(2)), Enqueue(Heartbeat(3)), Enqueue(Heartbeat(4))]);

        first.Answer();
        var second = await NextAsync();
        second.Answer();

        first.Proposals.Should().ContainSingle();
        second.Proposals.Select(proposal => ((RecordHeartbeat)proposal.Command).WorkerId).Should().Equal(2, 3, 4);
        await Task.WhenAll(heartbeats.Select(pending => pending.Completion)).WaitAsync(Until.Limit);
    }

    [Fact]
    public async Task OtherProposal_IsSentAtOnceWithTheWaitingHeartbeats()
    {
        using var inFlight = Enqueue(Heartbeat(1));
        _ = await NextAsync(); // The leader does not answer this batch.
        using var waiting = Enqueue(Heartbeat(2));

        using var removal = Enqueue(new RemoveWorker(3));
        var secondBatch = await NextAsync();
        secondBatch.Answer();

        secondBatch.Proposals.Select(proposal => proposal.Command).Should().SatisfyRespectively(
            heartbeat => heartbeat.Should().BeOfType<RecordHeartbeat>(), other => other.Should().BeOfType<RemoveWorker>());
        await Task.WhenAll(waiting.Completion, removal.Completion).WaitAsync(Until.Limit);
        inFlight.IsCompleted.Should().BeFalse();
    }

    [Fact]
    public async Task Stop_WithACancelledToken_RefusesTheWaitingHeartbeats()
    {
        using var inFlight = Enqueue(Heartbeat(1));
        _ = await NextAsync(); // The leader does not answer this batch.
        using var waiting = Enqueue(Heartbeat(2));

        var stopping = batcher.StopAsync(new CancellationToken(canceled: true));

        await FluentActions.Awaiting(() => waiting.Completion.WaitAsync(Until.Limit))
            .Should().ThrowAsync<ReplicationException>().WithMessage("this node is stopping*");
        AnswerAll();
        await stopping.WaitAsync(Until.Limit);
    }

    private Task<ProposeResponse> Receive(ProposeRequest request)
    {
        var batch = new Batch(CommandBatchCodec.ReadProposals(new ReadOnlySequence<byte>(request.Proposals.Memory)));
        allBatches.Enqueue(batch);
        _ = batches.Writer.TryWrite(batch);
        return batch.Response;
    }

    private Task<Batch> NextAsync() => batches.Reader.ReadAsync().AsTask().WaitAsync(Until.Limit);

    private void AnswerAll()
    {
        foreach (var batch in allBatches)
        {
            batch.Answer();
        }
    }

    private static RecordHeartbeat Heartbeat(ulong workerId) => new(workerId, WorkerLoad.None, [], [], [], []);

    private PendingProposal Enqueue(Command command) => queue.Enqueue(new Domain.Proposal(Guid.NewGuid(), command), CancellationToken.None);

    /// <summary>A batch that the leader has received. The test decides when to answer it.</summary>
    private sealed record Batch(ImmutableArray<Domain.Proposal> Proposals)
    {
        private readonly TaskCompletionSource<ProposeResponse> response = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<ProposeResponse> Response => response.Task;

        public void Answer()
        {
            var outcomes = new ArrayBufferWriter<byte>();
            CommandBatchCodec.WriteOutcomes([.. Proposals.Select(_ => CommandOutcome.Accepted())], 1, outcomes);
            _ = response.TrySetResult(new ProposeResponse { Index = 1, Outcomes = ByteString.CopyFrom(outcomes.WrittenSpan) });
        }
    }
}
