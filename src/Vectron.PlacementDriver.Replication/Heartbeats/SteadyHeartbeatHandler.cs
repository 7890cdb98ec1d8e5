using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Reads;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>
/// Answers steady heartbeats on the leader like reads, without a log entry. As for a read, the answer needs a confirmed
/// state: one that contains every write acknowledged before the heartbeat arrived. Getting that state costs a
/// leadership check with a majority of the nodes, so concurrent heartbeats share one check.
/// </summary>
internal sealed class SteadyHeartbeatHandler
{
    // Heartbeats are not urgent, so the leader pauses between checks to let more of them share the next check.
    // It does not pause after a check that had at least this many callers.
    private const int BusyCallerCount = 64;

    // The pause grows with the number of workers. With few of them, a longer pause would gather no more heartbeats.
    private const int MinPauseMs = 5;
    private const int MaxPauseMs = 25;
    private const int WorkersPerMsOfPause = 40;

    private readonly IConsensus node;
    private readonly Func<PlacementSnapshot> getState;
    private readonly ClusterClock clock;
    private readonly HeartbeatBuffer buffer;
    private readonly RequestCoalescer<PlacementSnapshot?> leadershipChecks;
    private readonly HeartbeatWorkLimiter limiter = new();

    /// <summary>Creates the heartbeat handler for a node.</summary>
    public SteadyHeartbeatHandler(IConsensus node, Func<PlacementSnapshot> getState, ClusterClock clock, HeartbeatBuffer buffer, TimeProvider time)
    {
        this.node = node;
        this.getState = getState;
        this.clock = clock;
        this.buffer = buffer;
        leadershipChecks = new RequestCoalescer<PlacementSnapshot?>(
            RunSharedCheckAsync, GetPauseAfterCheck, time, callersThatEndPause: BusyCallerCount);
    }

    /// <summary>
    /// Answers a command that was sent directly to this node, if it is a steady heartbeat and this node is the leader.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="key">Its idempotency key.</param>
    /// <returns>Null when the command has to go through the log, or to another leader.</returns>
    public async ValueTask<CommittedCommand?> TryAnswerAsync(Command command, IdempotencyKey? key)
    {
        if (command is not RecordHeartbeat heartbeat)
        {
            return null;
        }

        if (!node.IsLeader)
        {
            return null;
        }

        // Check the local state first, so that a heartbeat that needs a log entry skips the leadership check.
        var term = node.LeadershipTerm;
        var (state, worker) = await EvaluateInTurnAsync(heartbeat, key);
        if (worker is null)
        {
            return null;
        }

        var confirmedState = await ConfirmStateAsync();
        if (confirmedState is null)
        {
            return null;
        }

        var hasStateChanged = !ReferenceEquals(confirmedState, state);
        if (hasStateChanged)
        {
            // The current state is at least as new as the confirmed one.
            (state, worker) = await EvaluateInTurnAsync(heartbeat, key);
            if (worker is null)
            {
                return null;
            }
        }

        var leadsInSameTerm = node.IsLeader && node.LeadershipTerm == term;
        if (!leadsInSameTerm)
        {
            return null;
        }

        var mayAnswer = RecordAndCheckIfAnswerable(state, heartbeat, worker);
        if (!mayAnswer)
        {
            return null;
        }

        ReplicationMetrics.SteadyHeartbeats.Add(1);
        return new CommittedCommand(SteadyHeartbeat.GetOutcome(worker), state);
    }

    /// <summary>
    /// Like the other overload, but the token ends the wait of a caller that has a deadline. Its heartbeat is still
    /// recorded, so that a slow leader does not make the worker look silent.
    /// </summary>
    public ValueTask<CommittedCommand?> TryAnswerAsync(
        Command command, IdempotencyKey? key, DateTime deadline, CancellationToken cancellationToken)
    {
        var answer = TryAnswerAsync(command, key);

        // Each wait with a token registers a callback, and all heartbeats without a deadline would share one token.
        var needsToken = !answer.IsCompleted && deadline != DateTime.MaxValue;
        return needsToken ? new ValueTask<CommittedCommand?>(answer.AsTask().WaitAsync(cancellationToken)) : answer;
    }

    /// <summary>Answers the steady heartbeats in a follower's batch.</summary>
    /// <returns>Null if the leadership check failed, so that the caller must refuse the whole batch.</returns>
    public async ValueTask<HeartbeatAnswers?> AnswerBatchAsync(
        ImmutableArray<Proposal> proposals, CancellationToken cancellationToken)
    {
        var localState = getState();

        // Every proposal goes through the log, unless it gets an outcome below.
        var outcomes = new CommandOutcome?[proposals.Length];
        if (!node.IsLeader)
        {
            // The caller passes the proposals to BatchCommitter, which refuses them unless this node leads by then.
            return new HeartbeatAnswers(outcomes, localState.AppliedIndex);
        }

        var steadyProposals = FindSteadyProposals(localState, proposals);
        if (steadyProposals.Count == 0)
        {
            return new HeartbeatAnswers(outcomes, localState.AppliedIndex);
        }

        // Only steady heartbeats can afford to wait for the next shared leadership check. A batch that contains any
        // other proposal gets its own check immediately, and so does one that is large enough already.
        var hasOtherProposals = steadyProposals.Count < proposals.Length;
        var confirmedState = hasOtherProposals || proposals.Length >= BusyCallerCount
            ? await GetConfirmedStateAsync()
            : await leadershipChecks.JoinAsync(cancellationToken);
        if (confirmedState is null)
        {
            return null;
        }

        var hasStateChanged = !ReferenceEquals(confirmedState, localState);
        if (hasStateChanged)
        {
            steadyProposals = FindSteadyProposals(confirmedState, proposals);
        }

        foreach (var (position, worker) in steadyProposals)
        {
            var heartbeat = (RecordHeartbeat)proposals[position].Command;
            var mayAnswer = RecordAndCheckIfAnswerable(confirmedState, heartbeat, worker);
            if (mayAnswer)
            {
                outcomes[position] = SteadyHeartbeat.GetOutcome(worker);
            }
        }

        var answeredCount = outcomes.Count(outcome => outcome is not null);
        ReplicationMetrics.SteadyHeartbeats.Add(answeredCount);
        return new HeartbeatAnswers(outcomes, confirmedState.AppliedIndex);
    }

    /// <summary>Records how long a heartbeat has waited, on this node or on a follower.</summary>
    public void RecordDelay(long delayMs)
    {
        // Almost all delays are short, and those need neither the clock nor a lock.
        if (delayMs >= HeartbeatDelay.MinMs)
        {
            buffer.Delay.Record(delayMs, clock.NowUnixMs);
        }
    }

    // A single node's check needs no message, so sharing it would cost more than it saves. If that check has to wait
    // after all, the heartbeat joins a shared one, which counts the wait as a delay.
    private Task<PlacementSnapshot?> ConfirmStateAsync() =>
        node.HasOneMember && GetConfirmedStateAsync() is { IsCompleted: true } ownCheck
            ? ownCheck
            : leadershipChecks.JoinAsync(CancellationToken.None);

    private TimeSpan GetPauseAfterCheck(int callerCount)
    {
        if (callerCount >= BusyCallerCount)
        {
            return TimeSpan.Zero;
        }

        var pauseMs = getState().Workers.Count / WorkersPerMsOfPause;
        return TimeSpan.FromMilliseconds(Math.Clamp(pauseMs, MinPauseMs, MaxPauseMs));
    }

    // Returns the current state, and the updated worker if the heartbeat is steady in that state.
    private async ValueTask<(PlacementSnapshot State, Worker? Worker)> EvaluateInTurnAsync(
        RecordHeartbeat heartbeat, IdempotencyKey? key)
    {
        using var turn = await limiter.WaitAsync(heartbeat.RunningShards.AsSpan().Length);
        var state = getState();
        return (state, GetUpdatedWorkerIfSteady(state, heartbeat, key));
    }

    private Worker? GetUpdatedWorkerIfSteady(PlacementSnapshot state, Command command, IdempotencyKey? key) =>
        buffer.Evaluate(state, command, key, clock.NowUnixMs);

    private async Task<PlacementSnapshot?> RunSharedCheckAsync()
    {
        buffer.Delay.BeginCheck(clock.NowUnixMs);
        try
        {
            return await GetConfirmedStateAsync();
        }
        finally
        {
            buffer.Delay.EndCheck(clock.NowUnixMs);
        }
    }

    // Runs one leadership check. Returns null if this node is not the leader.
    private async Task<PlacementSnapshot?> GetConfirmedStateAsync()
    {
        if (await node.ProveLeadershipAsync(witness: default, node.Lifetime) is not { } index)
        {
            return null;
        }

        await node.WaitForApplyAsync(index, node.Lifetime);
        return getState();
    }

    private ArraySegment<SteadyProposal> FindSteadyProposals(
        PlacementSnapshot state, ImmutableArray<Proposal> proposals)
    {
        // A batch without steady heartbeats allocates no array.
        SteadyProposal[]? found = null;
        var count = 0;
        for (var i = 0; i < proposals.Length; i++)
        {
            if (GetUpdatedWorkerIfSteady(state, proposals[i].Command, proposals[i].Key) is { } worker)
            {
                found ??= new SteadyProposal[proposals.Length];
                found[count] = new SteadyProposal(i, worker);
                count++;
            }
        }

        return found is null ? ArraySegment<SteadyProposal>.Empty : new ArraySegment<SteadyProposal>(found, 0, count);
    }

    // Records the heartbeat in any case. Returns false if it must also go through the log, because the worker was
    // silent for too long. An entry that marks the worker as unhealthy may then be pending, and only the log can put
    // that entry and this heartbeat in a definite order.
    private bool RecordAndCheckIfAnswerable(PlacementSnapshot confirmedState, RecordHeartbeat heartbeat, Worker worker)
    {
        var previousBufferedUnixMs = buffer.Record(heartbeat, worker);
        return !WasSilentTooLong(confirmedState, worker.Id, previousBufferedUnixMs);
    }

    private bool WasSilentTooLong(PlacementSnapshot confirmedState, ulong workerId, long? previousBufferedUnixMs)
    {
        var previousLoggedUnixMs = confirmedState.FindWorker(workerId)!.LastHeartbeatUnixMs;
        var previousUnixMs = Math.Max(previousBufferedUnixMs.GetValueOrDefault(), previousLoggedUnixMs);
        var silenceMs = clock.NowUnixMs - previousUnixMs;
        return silenceMs >= confirmedState.Settings.UnhealthyAfterMs;
    }

    private readonly record struct SteadyProposal(int PositionInBatch, Worker UpdatedWorker);
}
