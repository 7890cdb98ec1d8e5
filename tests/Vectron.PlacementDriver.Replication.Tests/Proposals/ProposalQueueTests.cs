using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>Tests which proposals the queue accepts under overload.</summary>
public sealed class ProposalQueueTests
{
    private const int Capacity = 4;

    private static readonly RecordHeartbeat Heartbeat = new(1, WorkerLoad.None, [], [], [], []);
    private static readonly RecordHeartbeat LongHeartbeat = Heartbeat with { RunningShards = [.. new ulong[100_000]] };
    private static readonly CreateCollection Creation = new("docs", 4, Distance.Cosine);

    private readonly ProposalQueue queue = new(Capacity, TimeProvider.System);

    [Fact]
    public void Enqueue_OfABulkOperation_IsRefusedWhenTheQueueIsHalfFull()
    {
        Fill(Capacity / 2, Creation);

        var enqueue = () => queue.Enqueue(NewProposal(Creation), CancellationToken.None);

        enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Overloaded);
    }

    [Fact]
    public void Enqueue_OfAHeartbeat_IsAcceptedWhenTheQueueIsHalfFull()
    {
        Fill(Capacity / 2, Creation);

        Fill(Capacity / 2, Heartbeat);

        queue.Dequeue(Capacity).Should().HaveCount(Capacity);
    }

    [Fact]
    public void Enqueue_WhenTheQueueIsFull_IsRefused()
    {
        Fill(Capacity, Heartbeat);

        var enqueue = () => queue.Enqueue(NewProposal(Heartbeat), CancellationToken.None);

        enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Overloaded);
    }

    [Fact]
    public void Dequeue_OfMoreBytesThanAnEntryMayHold_LeavesTheRestQueued()
    {
        Fill(3, LongHeartbeat);
        var length = LongHeartbeat.EstimateBytes();

        queue.Dequeue(Capacity, 2 * length).Should().HaveCount(2);
        queue.Dequeue(Capacity, 2 * length).Should().HaveCount(1);
    }

    [Fact]
    public void Dequeue_OfAnOversizedProposal_TakesItAlone()
    {
        Fill(2, LongHeartbeat);

        queue.Dequeue(Capacity, 1).Should().HaveCount(1);
        queue.Dequeue(Capacity, 1).Should().HaveCount(1);
    }

    [Fact]
    public void Enqueue_BeyondTheByteCapacity_IsRefusedUntilSomeAreTaken()
    {
        var many = new ProposalQueue(int.MaxValue, TimeProvider.System);
        var countThatFits = ProposalQueue.ByteCapacity / LongHeartbeat.EstimateBytes();
        for (var i = 0; i < countThatFits; i++)
        {
            _ = many.Enqueue(NewProposal(LongHeartbeat), CancellationToken.None);
        }

        var enqueue = () => many.Enqueue(NewProposal(LongHeartbeat), CancellationToken.None);

        enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Overloaded);
        _ = many.Dequeue(1);
        enqueue.Should().NotThrow();
    }

    [Fact]
    public void Enqueue_AfterClose_IsUnavailableForEveryCommand()
    {
        Fill(Capacity, Heartbeat);
        queue.Close();

        foreach (var command in (Command[])[Heartbeat, Creation])
        {
            var enqueue = () => queue.Enqueue(NewProposal(command), CancellationToken.None);

            enqueue.Should().Throw<ReplicationException>().Which.Kind.Should().Be(ReplicationFailure.Unavailable);
        }
    }

    private static Proposal NewProposal(Command command) => new(Guid.NewGuid(), command);

    private void Fill(int count, Command command)
    {
        for (var i = 0; i < count; i++)
        {
            _ = queue.Enqueue(NewProposal(command), CancellationToken.None);
        }
    }
}
