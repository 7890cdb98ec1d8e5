using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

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

    /// <summary>
    /// Answers a command that was sent directly to this node, if it is a steady heartbeat and this node is the leader.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Its idempotency key.</param>
    /// <returns>Null when the command has to go through the log, or to another leader.</returns>
    public async ValueTask<CommittedCommand?> TryAnswerAsync(Command command, IdempotencyKey? key)
    {
        if (command is not RecordHeartbeat heartbeat || !node.IsLeader)
        {
            return null;
        }

        // Check the local state first, so that a heartbeat that needs a log entry skips the leadership check.
        // Evaluate returns null for such a heartbeat, and the updated worker for a steady one.
        var (current, term) = (getState(), node.LeadershipTerm);
        if (buffer.Evaluate(current, command, key, clock.NowUnixMs) is not { } worker)
        {
            return null;
        }

        if (await leadershipChecks.JoinAsync(CancellationToken.None) is not { } confirmedState)
        {
            return null;
        }

        // Evaluate the heartbeat again if the state has changed during the leadership check.
        var evaluated = ReferenceEquals(confirmedState, current)
            ? worker
            : buffer.Evaluate(confirmedState, command, key, clock.NowUnixMs);
        if (evaluated is null || !node.IsLeader || node.LeadershipTerm != term)
        {
            return null;
        }

        if (!TryRecord(heartbeat, evaluated, confirmedState))
        {
            return null;
        }

        ReplicationMetrics.SteadyHeartbeats.Add(1);
        return new CommittedCommand(SteadyHeartbeat.GetOutcome(confirmedState, evaluated), confirmedState);
    }

    /// <summary>Answers the steady heartbeats in a follower's batch.</summary>
    /// <returns>
    /// The outcomes, with null for each proposal that has to go through the log, and the log index that they are based
    /// on. Null if this node could not confirm its leadership.
    /// </returns>
    public async ValueTask<(CommandOutcome?[] Outcomes, long Index)?> AnswerBatchAsync(
        ImmutableArray<Proposal> proposals, CancellationToken cancellationToken)
    {
        var (current, outcomes) = (getState(), new CommandOutcome?[proposals.Length]);
        if (!node.IsLeader || EvaluateAll(current, proposals) is not { } steadyWorkers)
        {
            // All outcomes are still null, so every proposal has to go through the log.
            return (outcomes, current.AppliedIndex);
        }

        // Only steady heartbeats can afford to wait for the next shared leadership check. A batch that contains any
        // other proposal gets its own check immediately.
        var isAllSteady = !steadyWorkers.AsSpan().Contains(null);
        var leadershipCheck = isAllSteady ? leadershipChecks.JoinAsync(cancellationToken) : GetConfirmedStateAsync();
        if (await leadershipCheck is not { } confirmedState)
        {
            return null;
        }

        if (!ReferenceEquals(confirmedState, current))
        {
            steadyWorkers = EvaluateAll(confirmedState, proposals) ?? [];
        }

        for (var i = 0; i < steadyWorkers.Length; i++)
        {
            if (steadyWorkers[i] is { } worker && TryRecord((RecordHeartbeat)proposals[i].Command, worker, confirmedState))
            {
                outcomes[i] = SteadyHeartbeat.GetOutcome(confirmedState, worker);
            }
        }

        ReplicationMetrics.SteadyHeartbeats.Add(outcomes.Count(outcome => outcome is not null));
        return (outcomes, confirmedState.AppliedIndex);
    }

    // Records a steady heartbeat. Returns false if the worker was silent for too long before this heartbeat. In that
    // case, an entry that marks the worker as unhealthy may already be pending. The heartbeat must then go through the
    // log, which puts the heartbeat and that entry in a definite order.
    private bool TryRecord(RecordHeartbeat heartbeat, Worker worker, PlacementSnapshot confirmedState)
    {
        var previousBufferedUnixMs = buffer.Record(heartbeat, worker) ?? 0;
        var previousLoggedUnixMs = confirmedState.FindWorker(worker.Id)!.LastHeartbeatUnixMs;
        var previousUnixMs = Math.Max(previousBufferedUnixMs, previousLoggedUnixMs);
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
                steadyWorkers ??= new Worker?[proposals.Length];
                steadyWorkers[i] = worker;
            }
        }

        return steadyWorkers;
    }
}
