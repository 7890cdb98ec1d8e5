using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

public sealed class ReadDeadlineTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Read_WithADeadline_EndsWhenItIsCancelled_AndOtherReadsGoOn(bool isAlone, bool hangsInProof)
    {
        var node = new HangingLeader(isAlone, hangsInProof);
        using var monitor = new LeaderMonitor();
        using var deadline = new CancellationTokenSource();
        var placement = new ReplicatedPlacement(new StateDigests());
        var barrier = new ReadBarrier(node, placement, monitor, () => "no leader", TimeProvider.System);
        var read = barrier.ReadAsync(DateTime.UtcNow.AddHours(1), deadline.Token).AsTask();
        var otherRead = barrier.ReadAsync(DateTime.MaxValue, CancellationToken.None).AsTask();
        await TestWait.UntilAsync(() => node.IsHanging);

        await deadline.CancelAsync();

        await FluentActions.Awaiting(() => read.WaitAsync(TestWait.Timeout))
            .Should().ThrowAsync<OperationCanceledException>();
        node.Resumed.SetResult();
        (await otherRead).Should().BeSameAs(placement.Current);
    }

    private sealed class HangingLeader(bool isAlone, bool hangsInProof) : IConsensus
    {
        public TaskCompletionSource Resumed { get; } = new();

        public bool IsHanging { get; private set; }

        public bool IsLeader => true;

        public bool HasOneMember => isAlone;

        public long LeadershipTerm => 1;

        public long Term => 1;

        public IPeerCalls? LeaderClient => null;

        public CancellationToken Lifetime => CancellationToken.None;

        public async ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken)
        {
            if (hangsInProof)
            {
                await WaitForApplyAsync(1, cancellationToken);
            }

            return 1;
        }

        public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken)
        {
            IsHanging = true;
            return new ValueTask(Resumed.Task.WaitAsync(cancellationToken));
        }

        public Task<ReplicationOutcome> ReplicateAsync(
            ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
