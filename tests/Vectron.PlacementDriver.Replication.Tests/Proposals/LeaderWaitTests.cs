using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>A caller that waits for a leader gets the reason for the failure before its own deadline expires.</summary>
public sealed class LeaderWaitTests : IDisposable
{
    private static readonly TimeSpan WaitTime = TimeSpan.FromSeconds(1);

    private readonly LeaderMonitor leaders = new();
    private readonly ForwardingFollower node = new();
    private readonly TimeProvider time = new SlowStopwatch();

    public void Dispose() => leaders.Dispose();

    [Theory]
    [InlineData(2_000, 1_000, false)]
    [InlineData(2_700, 300, false)]
    [InlineData(2_760, 240, true)]
    [InlineData(40, 60, false)]
    [InlineData(60, 40, true)]
    [InlineData(4_900, 100_000, false)]
    [InlineData(5_100, 100_000, true)]
    public void Wait_EndsAtTheTimeoutOrShortlyBeforeTheDeadline(int waitedMs, int leftMs, bool isOver)
    {
        var clock = new SettableTimeProvider(DateTimeOffset.UnixEpoch);
        var startedAt = clock.GetTimestamp();
        clock.Advance(TimeSpan.FromMilliseconds(waitedMs));

        ProposalBatcher.IsOverdue(startedAt, clock.GetUtcNow().UtcDateTime.AddMilliseconds(leftMs), clock).Should().Be(isOver);
    }

    [Fact]
    public void IsLeaderlessFor_CountsFromTheLossOfTheLeader()
    {
        var clock = new SettableTimeProvider(DateTimeOffset.UnixEpoch);
        using var monitor = new LeaderMonitor(clock);
        clock.Advance(WaitTime * 2);
        monitor.IsLeaderlessFor(WaitTime).Should().BeTrue("a node begins without a leader");

        monitor.Signal(hasLeader: true);
        clock.Advance(WaitTime * 2);
        monitor.IsLeaderlessFor(WaitTime).Should().BeFalse();

        monitor.Signal(hasLeader: false);
        monitor.IsLeaderlessFor(WaitTime).Should().BeFalse("an election may be under way");
        clock.Advance(WaitTime * 2);
        monitor.Signal(hasLeader: false);
        monitor.IsLeaderlessFor(WaitTime).Should().BeTrue("a lost election changes nothing");
    }

    [Fact]
    public async Task Read_WithoutALeader_FailsWithTheReasonBeforeItsDeadline()
    {
        var barrier = new ReadBarrier(node, new ReplicatedPlacement(new StateDigests()), leaders, () => "no leader", time);
        var deadline = DateTime.UtcNow + WaitTime;

        var read = () => barrier.ReadAsync(deadline, CancellationToken.None).AsTask().WaitAsync(Until.Limit);

        (await read.Should().ThrowAsync<ReplicationException>().WithMessage("no leader")).Which.Kind.Should().Be(ReplicationFailure.Unavailable);
    }

    [Fact]
    public async Task Write_WithoutALeader_FailsWithTheReasonBeforeItsDeadline()
    {
        var queue = new ProposalQueue(10, time);
        await using var batcher = Start(queue);
        using var withoutDeadline = queue.Enqueue(NewProposal(), CancellationToken.None);
        using var withDeadline = queue.Enqueue(NewProposal(), trace: null, DateTime.UtcNow + WaitTime, CancellationToken.None);

        var write = () => withDeadline.Completion.WaitAsync(Until.Limit);

        (await write.Should().ThrowAsync<ReplicationException>().WithMessage("no leader")).Which.Kind.Should().Be(ReplicationFailure.Unavailable);
        withoutDeadline.IsCompleted.Should().BeFalse("a caller without a deadline keeps waiting");
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(1, true)]
    public async Task Write_BehindWritesWithoutADeadline_FailsWithTheReasonBeforeItsDeadline(int slots, bool areHeartbeats)
    {
        var queue = new ProposalQueue(10, time);
        await using var batcher = Start(queue);
        for (var slot = 0; slot < slots; slot++)
        {
            _ = queue.Enqueue(NewProposal(areHeartbeats), CancellationToken.None);
            await Until.True(() => queue.Count == 0);
        }

        using var withDeadline = queue.Enqueue(NewProposal(areHeartbeats), trace: null, DateTime.UtcNow + WaitTime, CancellationToken.None);

        var write = () => withDeadline.Completion.WaitAsync(Until.Limit);
        await write.Should().ThrowAsync<ReplicationException>().WithMessage("no leader");
    }

    private static Domain.Proposal NewProposal(bool isHeartbeat = false) =>
        new(Guid.NewGuid(), isHeartbeat ? new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []) : new RemoveWorker(1));

    private ProposalBatcher Start(ProposalQueue queue)
    {
        var batcher = node.CreateBatcher(queue, leaders, time);
        batcher.Start();
        return batcher;
    }

    /// <summary>A clock so slow that only a caller's deadline can end a wait during the test.</summary>
    private sealed class SlowStopwatch : TimeProvider
    {
        public override long GetTimestamp() => base.GetTimestamp() / 100;
    }
}
