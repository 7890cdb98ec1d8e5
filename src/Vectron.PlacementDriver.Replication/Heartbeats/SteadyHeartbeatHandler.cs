using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>Appends proposals as one entry in this leader's term; see <see cref="BatchCommitter"/>.</summary>
internal delegate Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> AppendProposals(
    ImmutableArray<Proposal> proposals, CancellationToken cancellationToken);

/// <summary>
/// Handles worker heartbeats on the leader. A steady heartbeat changes nothing important, so it is answered like a
/// read: it bypasses the proposal queue and the log. Heartbeats sent directly to the leader are answered one by one.
/// Heartbeats that a follower forwards in a batch are answered together.
/// </summary>
/// <remarks>
/// A heartbeat must be evaluated against a state that contains every write acknowledged before it arrived. So the
/// leader first confirms its leadership with a majority, and applies the log up to its commit index. The response is
/// based on the resulting state. If a follower forwarded the heartbeat, that follower may build the response from an
/// even newer state. Concurrent heartbeats share one leadership check. Heartbeats are not urgent, so under light load
/// the leader waits a few milliseconds between checks to collect a larger batch.
/// </remarks>
internal sealed class SteadyHeartbeatHandler
{
    // If at least this many callers share a leadership check, the leader does not pause between checks.
    private const int BusyCallerCount = 64;

    private static readonly TimeSpan BatchingPause = TimeSpan.FromMilliseconds(5);

    private readonly IConsensus node;
    private readonly Func<PlacementSnapshot> getState;
    private readonly ClusterClock clock;
    private readonly HeartbeatBuffer buffer;
    private readonly RequestCoalescer<PlacementSnapshot?> leadershipChecks;

    /// <summary>Creates the heartbeat handler for a node.</summary>
    public SteadyHeartbeatHandler(IConsensus node, Func<PlacementSnapshot> getState, ClusterClock clock, HeartbeatBuffer buffer, TimeProvider time)
    {
        this.node = node;
        this.getState = getState;
        this.clock = clock;
        this.buffer = buffer;
        leadershipChecks = new RequestCoalescer<PlacementSnapshot?>(
            GetConfirmedStateAsync, callerCount => callerCount < BusyCallerCount ? BatchingPause : TimeSpan.Zero, time, callerThreshold: BusyCallerCount);
    }

    /// <summary>Called with every command that this node receives as the leader.</summary>
    public Action<Command>? Observer { get; set; }

    /// <summary>
    /// Answers a command that was sent directly to this node, if it is a steady heartbeat and this node is the leader.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Its idempotency key.</param>
    /// <returns>Null when the command has to go through the log, or to another leader.</returns>
    public async ValueTask<CommittedCommand?> TryAnswerAsync(Command command, IdempotencyKey? key)
    {
        if (command is not RecordHeartbeat || !node.IsLeader)
        {
            return null;
        }

        // Check the local state first, so that a heartbeat that needs a log entry skips the leadership check.
        var (current, term) = (getState(), node.LeadershipTerm);
        if (buffer.Evaluate(current, command, key, clock.NowUnixMs) is not { } worker)
        {
            return null;
        }

        if (await leadershipChecks.JoinAsync(CancellationToken.None) is not { } confirmedState)
        {
            return null;
        }

        var evaluated = ReferenceEquals(confirmedState, current) ? worker : buffer.Evaluate(confirmedState, command, key, clock.NowUnixMs);
        if (evaluated is null || !node.IsLeader || node.LeadershipTerm != term || !TryRecord(evaluated, confirmedState))
        {
            return null;
        }

        Observer?.Invoke(command);
        ReplicationMetrics.SteadyHeartbeats.Add(1);
        return new CommittedCommand(SteadyHeartbeat.GetOutcome(confirmedState, evaluated), confirmedState);
    }

    /// <summary>Answers the steady heartbeats in a follower's batch and appends the other proposals.</summary>
    public async Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> HandleBatchAsync(
        ImmutableArray<Proposal> proposals, AppendProposals append, CancellationToken cancellationToken)
    {
        var current = getState();
        var steadyWorkers = node.IsLeader ? EvaluateAll(current, proposals) : null;
        if (steadyWorkers is not null)
        {
            // Only steady heartbeats can afford to wait for the next shared leadership check. A batch that contains any
            // other proposal gets its own check immediately.
            var isAllSteady = !steadyWorkers.AsSpan().Contains(null);
            if (await (isAllSteady ? leadershipChecks.JoinAsync(cancellationToken) : GetConfirmedStateAsync()) is not { } confirmedState)
            {
                return (SendResult.NotAppended, null);
            }

            steadyWorkers = ReferenceEquals(confirmedState, current) ? steadyWorkers : EvaluateAll(confirmedState, proposals);
            if (steadyWorkers is not null)
            {
                return await AnswerBatchAsync(proposals, steadyWorkers, confirmedState, append, cancellationToken);
            }
        }

        return await AppendAsync(proposals, append, cancellationToken);
    }

    /// <summary>
    /// Appends proposals. If a proposal re-registers a known worker, that worker's latest buffered heartbeat is
    /// appended first. A report of suspects loses the workers that this leader has heard from since.
    /// </summary>
    public async Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> AppendAsync(
        ImmutableArray<Proposal> proposals, AppendProposals append, CancellationToken cancellationToken)
    {
        if (Observer is { } observer && node.IsLeader)
        {
            foreach (var proposal in proposals)
            {
                observer(proposal.Command);
            }
        }

        for (var i = 0; i < proposals.Length; i++)
        {
            if (proposals[i].Command is MarkWorkersSuspect report)
            {
                proposals = proposals.SetItem(i, proposals[i] with { Command = buffer.RemoveHeardWorkers(report) });
            }
        }

        if (buffer.BuildPrerequisiteCommand(getState(), proposals, clock.NowUnixMs) is not { } pendingHeartbeats)
        {
            return await append(proposals, cancellationToken);
        }

        var (result, applied) = await append(
            proposals.Insert(0, new Proposal(Guid.CreateVersion7(), pendingHeartbeats)), cancellationToken);
        return (result, applied is null ? null : applied with { Outcomes = applied.Outcomes.RemoveAt(0) });
    }

    // Records a steady heartbeat. Returns false if the worker was silent for too long before this heartbeat. In that
    // case, an entry that marks the worker as unhealthy may already be pending. The heartbeat must then go through the
    // log, which puts the heartbeat and that entry in a definite order.
    private bool TryRecord(Worker worker, PlacementSnapshot confirmedState)
    {
        var previousUnixMs = Math.Max(buffer.Record(worker) ?? 0, confirmedState.FindWorker(worker.Id)!.LastHeartbeatUnixMs);
        return clock.NowUnixMs - previousUnixMs < confirmedState.Settings.UnhealthyAfterMs;
    }

    // Returns a state that contains every write committed before this call, or null if this node is not the leader.
    private async Task<PlacementSnapshot?> GetConfirmedStateAsync()
    {
        if (await node.ProveLeadershipAsync(witness: default, node.Lifetime) is not { } index)
        {
            return null;
        }

        await node.WaitForApplyAsync(index, node.Lifetime);
        return getState();
    }

    // Returns the updated worker for each steady heartbeat, and null for each other proposal. The array itself is null
    // if no heartbeat is steady.
    private Worker?[]? EvaluateAll(PlacementSnapshot current, ImmutableArray<Proposal> proposals)
    {
        Worker?[]? steadyWorkers = null;
        for (var i = 0; i < proposals.Length; i++)
        {
            if (buffer.Evaluate(current, proposals[i].Command, proposals[i].Key, clock.NowUnixMs) is { } worker)
            {
                (steadyWorkers ??= new Worker?[proposals.Length])[i] = worker;
            }
        }

        return steadyWorkers;
    }

    private async Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> AnswerBatchAsync(
        ImmutableArray<Proposal> proposals, Worker?[] steadyWorkers, PlacementSnapshot confirmedState, AppendProposals append,
        CancellationToken cancellationToken)
    {
        var index = confirmedState.AppliedIndex;
        var outcomes = new CommandOutcome[proposals.Length];
        var remaining = ImmutableArray.CreateBuilder<Proposal>();
        for (var i = 0; i < steadyWorkers.Length; i++)
        {
            if (steadyWorkers[i] is { } worker && TryRecord(worker, confirmedState))
            {
                Observer?.Invoke(proposals[i].Command);
                outcomes[i] = SteadyHeartbeat.GetOutcome(confirmedState, worker);
            }
            else
            {
                remaining.Add(proposals[i]);
            }
        }

        ReplicationMetrics.SteadyHeartbeats.Add(proposals.Length - remaining.Count);
        if (remaining.Count > 0)
        {
            var (result, applied) = await AppendAsync(remaining.ToImmutable(), append, cancellationToken);
            if (applied is null)
            {
                return (result, null);
            }

            var next = 0;
            for (var i = 0; i < outcomes.Length; i++)
            {
                outcomes[i] ??= applied.Outcomes[next++];
            }

            index = applied.Index;
        }

        return (SendResult.Applied, new PendingBatch.AppliedBatch(index, ImmutableArray.Create(outcomes)));
    }
}
