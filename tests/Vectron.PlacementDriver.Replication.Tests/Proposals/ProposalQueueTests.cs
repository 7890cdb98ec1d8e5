using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>Tests which proposals the queue accepts under overload, and how many it dequeues at a time.</summary>
public sealed class ProposalQueueTests
{
    private const int Capacity = 4;

    private static readonly RecordHeartbeat Heartbeat = new(1, WorkerLoad.None, [], [], [], []);
    private static readonly RecordHeartbeat LargeHeartbeat = Heartbeat with { RunningShards = [.. new ulong[100_000]] };
    private static readonly CreateCollection BulkCommand = new("docs", 4, Distance.Cosine);

    private readonly ProposalQueue queue = new(Capacity, TimeProvider.System);

    [Fact]
    public void Enqueue_OfABulkOperation_IsRefusedWhenTheQueueIsHalfFull()
    {
        EnqueueMany(Capacity / 2, BulkCommand);

        var enqueue = () => queue.Enqueue(NewProposal(BulkCommand), CancellationToken.None);

        enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Overloaded);
    }

    [Fact]
    public void Enqueue_OfAHeartbeat_IsAcceptedWhenTheQueueIsHalfFull()
    {
        EnqueueMany(Capacity / 2, BulkCommand);

        EnqueueMany(Capacity / 2, Heartbeat);

        queue.Dequeue(Capacity).Should().HaveCount(Capacity);
    }

    [Fact]
    public void Enqueue_WhenTheQueueIsFull_IsRefused()
    {
        EnqueueMany(Capacity, Heartbeat);

        var enqueue = () => queue.Enqueue(NewProposal(Heartbeat), CancellationToken.None);

        enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Overloaded);
    }

    [Fact]
    public void Dequeue_OfMoreBytesThanAnEntryMayHold_LeavesTheRestQueued()
    {
        EnqueueMany(3, LargeHeartbeat);
        var heartbeatBytes = LargeHeartbeat.EstimateBytes();

        queue.Dequeue(Capacity, 2 * heartbeatBytes).Should().HaveCount(2);
        queue.Dequeue(Capacity, 2 * heartbeatBytes).Should().HaveCount(1);
    }

    [Fact]
    public void Dequeue_WithOversizedProposals_ReturnsOneAtATime()
    {
        EnqueueMany(2, LargeHeartbeat);

        queue.Dequeue(Capacity, 1).Should().HaveCount(1);
        queue.Dequeue(Capacity, 1).Should().HaveCount(1);
    }

    [Fact]
    public void Enqueue_BeyondTheByteCapacity_IsRefusedUntilAProposalIsDequeued()
    {
        var largeQueue = new ProposalQueue(int.MaxValue, TimeProvider.System);
        var countThatFits = ProposalQueue.ByteCapacity / LargeHeartbeat.EstimateBytes();
        for (var i = 0; i < countThatFits; i++)
        {
            _ = largeQueue.Enqueue(NewProposal(LargeHeartbeat), CancellationToken.None);
        }

        var enqueue = () => largeQueue.Enqueue(NewProposal(LargeHeartbeat), CancellationToken.None);

        enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Overloaded);
        _ = largeQueue.Dequeue(1);
        enqueue.Should().NotThrow();
    }

    [Fact]
    public void Enqueue_AfterClose_ThrowsUnavailableForEveryCommand()
    {
        EnqueueMany(Capacity, Heartbeat);
        queue.Close();

        foreach (var command in (Command[])[Heartbeat, BulkCommand])
        {
            var enqueue = () => queue.Enqueue(NewProposal(command), CancellationToken.None);

            enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Unavailable);
        }
    }

    private static Proposal NewProposal(Command command) => new(Guid.NewGuid(), command);

    private void EnqueueMany(int count, Command command)
    {
        for (var i = 0; i < count; i++)
        {
            _ = queue.Enqueue(NewProposal(command), CancellationToken.None);
        }
    }
}
