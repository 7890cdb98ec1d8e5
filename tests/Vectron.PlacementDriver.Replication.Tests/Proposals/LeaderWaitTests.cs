using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>
/// If no leader appears, a waiting call fails before its deadline expires. That way, the caller learns the reason.
/// </summary>
public sealed class LeaderWaitTests : IDisposable
{
    private static readonly TimeSpan WaitTime = TimeSpan.FromSeconds(1);

    private readonly LeaderMonitor leaderMonitor = new();
    private readonly ForwardingFollower node = new();
    private readonly TimeProvider time = new SlowTimeProvider();

    public void Dispose() => leaderMonitor.Dispose();

    [Theory]
    [InlineData(2_000, 1_000, false)]
    [InlineData(2_700, 300, false)]
    [InlineData(2_760, 240, true)]
    [InlineData(40, 60, false)]
    [InlineData(60, 40, true)]
    [InlineData(4_900, 100_000, false)]
    [InlineData(5_100, 100_000, true)]
    public void LeaderWait_ExpiresAtTheTimeoutOrShortlyBeforeTheDeadline(int waitedMs, int msUntilDeadline, bool isExpired)
    {
        var clock = new SettableTimeProvider(DateTimeOffset.UnixEpoch);
        var startTimestamp = clock.GetTimestamp();
        clock.Advance(TimeSpan.FromMilliseconds(waitedMs));

        LeaderWait.HasExpired(startTimestamp, clock.GetUtcNow().UtcDateTime.AddMilliseconds(msUntilDeadline), clock)
            .Should().Be(isExpired);
    }

    [Fact]
    public void IsLeaderlessFor_CountsFromTheLossOfTheLeader()
    {
        var clock = new SettableTimeProvider(DateTimeOffset.UnixEpoch);
        using var monitor = new LeaderMonitor(clock);
        clock.Advance(WaitTime * 2);
        monitor.IsLeaderlessFor(WaitTime).Should().BeTrue("a node begins without a leader");

        monitor.NotifyLeaderChanged(hasLeader: true);
        clock.Advance(WaitTime * 2);
        monitor.IsLeaderlessFor(WaitTime).Should().BeFalse();

        monitor.NotifyLeaderChanged(hasLeader: false);
        monitor.IsLeaderlessFor(WaitTime).Should().BeFalse("an election may be under way");
        clock.Advance(WaitTime * 2);
        monitor.NotifyLeaderChanged(hasLeader: false);
        monitor.IsLeaderlessFor(WaitTime).Should().BeTrue("a failed election does not restart the leaderless period");
    }

    [Fact]
    public async Task Read_WithoutALeader_FailsWithTheReasonBeforeItsDeadline()
    {
        var barrier = new ReadBarrier(node, new ReplicatedPlacement(new StateDigests()), leaderMonitor, () => "no leader", time);
        var deadline = DateTime.UtcNow + WaitTime;

        var read = () => barrier.ReadAsync(deadline, CancellationToken.None).AsTask().WaitAsync(TestWait.Timeout);

        (await read.Should().ThrowAsync<ReplicationException>().WithMessage("no leader")).Which.Kind.Should().Be(ReplicationFailure.Unavailable);
    }

    [Fact]
    public async Task Write_WithoutALeader_FailsWithTheReasonBeforeItsDeadline()
    {
        var queue = new ProposalQueue(10, time);
        await using var batcher = StartBatcher(queue);
        using var withoutDeadline = queue.Enqueue(CreateProposal(), CancellationToken.None);
        using var withDeadline = queue.Enqueue(CreateProposal(), traceSpan: null, DateTime.UtcNow + WaitTime, CancellationToken.None);

        var write = () => withDeadline.Completion.WaitAsync(TestWait.Timeout);

        (await write.Should().ThrowAsync<ReplicationException>().WithMessage("no leader")).Which.Kind.Should().Be(ReplicationFailure.Unavailable);
        withoutDeadline.IsCompleted.Should().BeFalse("a caller without a deadline keeps waiting");
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(1, true)]
    public async Task Write_QueuedBehindWritesWithoutADeadline_FailsWithTheReasonBeforeItsDeadline(int blockingWriteCount, bool areHeartbeats)
    {
        var queue = new ProposalQueue(10, time);
        await using var batcher = StartBatcher(queue);
        for (var i = 0; i < blockingWriteCount; i++)
        {
            _ = queue.Enqueue(CreateProposal(areHeartbeats), CancellationToken.None);
            await TestWait.UntilAsync(() => queue.Count == 0);
        }

        using var withDeadline = queue.Enqueue(CreateProposal(areHeartbeats), traceSpan: null, DateTime.UtcNow + WaitTime, CancellationToken.None);

        var write = () => withDeadline.Completion.WaitAsync(TestWait.Timeout);
        await write.Should().ThrowAsync<ReplicationException>().WithMessage("no leader");
    }

    [Fact]
    public async Task Calls_ThatWaitForALeaderWhenTheNodeStops_AreRefused()
    {
        var queue = new ProposalQueue(10, time);
        await using var batcher = StartBatcher(queue);
        using var write = queue.Enqueue(CreateProposal(), CancellationToken.None);
        var barrier = new ReadBarrier(node, new ReplicatedPlacement(new StateDigests()), leaderMonitor, () => "no leader", time);
        var read = barrier.ReadAsync(DateTime.MaxValue, CancellationToken.None).AsTask();

        leaderMonitor.StopAfter(TimeSpan.Zero);

        foreach (var call in new Task[] { read, write.Completion })
        {
            (await FluentActions.Awaiting(() => call.WaitAsync(TestWait.Timeout)).Should().ThrowAsync<ReplicationException>().WithMessage("*is stopping*"))
                .Which.Kind.Should().Be(ReplicationFailure.Unavailable);
        }
    }

    private static StateMachine.Commands.Proposal CreateProposal(bool isHeartbeat = false) =>
        new(Guid.NewGuid(), isHeartbeat ? new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []) : new RemoveWorker(1));

    private ProposalBatcher StartBatcher(ProposalQueue queue)
    {
        var batcher = node.CreateBatcher(queue, leaderMonitor, time);
        batcher.Start();
        return batcher;
    }

    /// <summary>A clock so slow that only a caller's deadline can end a wait during the test.</summary>
    private sealed class SlowTimeProvider : TimeProvider
    {
        public override long GetTimestamp() => base.GetTimestamp() / 100;
    }
}
