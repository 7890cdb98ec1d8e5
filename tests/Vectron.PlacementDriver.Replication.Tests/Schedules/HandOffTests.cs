using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Proposal = Vectron.PlacementDriver.Domain.Proposal;

namespace Vectron.PlacementDriver.Replication.Tests.Schedules;

/// <summary>Race tests for the hand-offs between callers, the batcher, the state machine and readers.</summary>
public sealed class HandOffTests
{
    private const int Repetitions = 3_000;

    [Fact]
    public void Queue_ClosedWhileProposalsArrive_AcceptsOrRefusesEachProposalOnce() => Race.Run(Repetitions, () =>
    {
        var queue = new ProposalQueue(4, TimeProvider.System);
        var (accepted, refused) = (0, 0);
        void Enqueue()
        {
            for (var i = 0; i < 3; i++)
            {
                try
                {
                    _ = queue.Enqueue(NewProposal(), CancellationToken.None);
                    _ = Interlocked.Increment(ref accepted);
                }
                catch (ReplicationException)
                {
                    _ = Interlocked.Increment(ref refused);
                }
            }
        }

        var dequeued = 0;
        return ([Enqueue, Enqueue, queue.Close, () => dequeued += queue.Dequeue(2).Count], () =>
        {
            (accepted + refused).Should().Be(6);
            (dequeued + queue.Dequeue(int.MaxValue).Count).Should().Be(accepted);
            queue.WaitAsync(CancellationToken.None).AsTask().IsCompleted.Should().BeTrue("the queue is closed and empty");
        }
        );
    });

    [Fact]
    public void Proposal_CompletedWhileItIsCancelled_EndsWithOneResult() => Race.Run(Repetitions, () =>
    {
        var cancellation = new CancellationTokenSource();
        var pending = new PendingProposal(NewProposal(), 0, cancellation.Token);
        return ([cancellation.Cancel, () => pending.Complete(default), () => pending.Fail(new ReplicationException(ReplicationFailure.OutcomeUnknown, "lost"))], () =>
        {
            pending.IsCompleted.Should().BeTrue();
            pending.Dispose();
            cancellation.Dispose();
        }
        );
    });

    [Fact]
    public void Batch_ReadWhileItsOutcomeIsSet_ShowsAllOrNothing() => Race.Run(Repetitions, () =>
    {
        var proposal = NewProposal();
        var pending = new PendingBatch(term: 3, proposal.Id);
        var batch = new CommandBatch(1, [proposal]);
        ImmutableArray<CommandOutcome> outcomes = [CommandOutcome.Accepted(7)];
        PendingBatch.Stamp? seen = null;
        return ([() => pending.Offer(3, 9, batch, outcomes), () => pending.Offer(4, 9, batch, outcomes), () => seen = pending.Applied], () =>
        {
            (seen is null || (seen.Index == 9 && seen.Outcomes[0].Id == 7)).Should().BeTrue();
            pending.Applied.Should().NotBeNull();
        }
        );
    });

    [Fact]
    public void LeaderToken_TakenBeforeALeaderChange_IsCancelled() => Race.Run(Repetitions, () =>
    {
        var monitor = new LeaderMonitor();
        var leader = 1;
        var (seen, token) = (0, CancellationToken.None);
        return ([() => (token, seen) = (monitor.UntilChange, Volatile.Read(ref leader)), () =>
        {
            Volatile.Write(ref leader, 2);
            monitor.Signal();
        }], () =>
        {
            if (seen == 1)
            {
                SpinWait.SpinUntil(() => token.IsCancellationRequested, Nodes.Until.Limit).Should().BeTrue("the token was taken while the old leader was current");
            }

            monitor.Dispose();
        }
        );
    });

    [Fact]
    public async Task Round_JoinedByManyThreads_AlwaysStartsAfterTheCall()
    {
        var startedRounds = 0;
        var round = new RequestCoalescer<int>(async () =>
        {
            var number = Interlocked.Increment(ref startedRounds);
            await Task.Yield();
            return number;
        });
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            for (var i = 0; i < 20_000; i++)
            {
                var before = Volatile.Read(ref startedRounds);
                (await round.JoinAsync(CancellationToken.None)).Should().BeGreaterThan(before);
            }
        })));
    }

    private static Proposal NewProposal() => new(Guid.NewGuid(), new RemoveWorker(1));
}
