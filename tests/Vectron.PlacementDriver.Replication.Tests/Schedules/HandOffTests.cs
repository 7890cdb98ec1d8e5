using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Proposal = Vectron.PlacementDriver.StateMachine.Commands.Proposal;

namespace Vectron.PlacementDriver.Replication.Tests.Schedules;

/// <summary>Race tests for the hand-offs between callers, the batcher, the state machine and readers.</summary>
public sealed class HandOffTests
{
    private const int Repetitions = 3_000;

    [Fact]
    [Trait("Category", "Long")]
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
    public void PendingProposal_CompletedFailedAndCancelledConcurrently_CompletesWithoutThrowing() => Race.Run(Repetitions, () =>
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
    public void PendingBatch_ReadWhileItsResultIsBeingSet_ReturnsACompleteResultOrNull() => Race.Run(Repetitions, () =>
    {
        var proposal = NewProposal();
        var pending = new PendingBatch(term: 3, proposal.Id);
        var batch = new CommandBatch(1, [proposal]);
        ImmutableArray<CommandOutcome> outcomes = [CommandOutcome.Accepted(7)];
        PendingBatch.AppliedBatch? observedResult = null;
        return ([() => pending.RecordIfMatching(3, 9, batch, outcomes), () => pending.RecordIfMatching(4, 9, batch, outcomes), () => observedResult = pending.Applied], () =>
        {
            (observedResult is null || (observedResult.Index == 9 && observedResult.Outcomes[0].Id == 7)).Should().BeTrue();
            pending.Applied.Should().NotBeNull();
        }
        );
    });

    [Fact]
    public void LeaderChangedToken_ObtainedBeforeALeaderChange_IsCancelled() => Race.Run(Repetitions, () =>
    {
        var monitor = new LeaderMonitor();
        var leader = 1;
        var (observedLeader, token) = (0, CancellationToken.None);
        return ([() => (token, observedLeader) = (monitor.LeaderChangedToken, Volatile.Read(ref leader)), () =>
        {
            Volatile.Write(ref leader, 2);
            monitor.NotifyLeaderChanged();
        }], () =>
        {
            if (observedLeader == 1)
            {
                SpinWait.SpinUntil(() => token.IsCancellationRequested, Nodes.TestWait.Timeout).Should().BeTrue("the token was obtained before the leader changed");
            }

            monitor.Dispose();
        }
        );
    });

    [Fact]
    public async Task RequestCoalescer_JoinedByManyThreads_ReturnsARoundThatStartedAfterTheCall()
    {
        var startedRounds = 0;
        var coalescer = new RequestCoalescer<int>(async () =>
        {
            var roundNumber = Interlocked.Increment(ref startedRounds);
            await Task.Yield();
            return roundNumber;
        });
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            for (var i = 0; i < 20_000; i++)
            {
                var roundsBeforeCall = Volatile.Read(ref startedRounds);
                (await coalescer.JoinAsync(CancellationToken.None)).Should().BeGreaterThan(roundsBeforeCall);
            }
        })));
    }

    private static Proposal NewProposal() => new(Guid.NewGuid(), new RemoveWorker(1));
}
