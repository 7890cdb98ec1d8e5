using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Reads;

/// <summary>
/// Delays a read until this node's state contains every write that was acknowledged before the read arrived. Concurrent
/// reads are grouped into rounds. Each round requests the read index once, so no read needs its own timer or request.
/// </summary>
/// <remarks>
/// A read waits twice: for its round to get the read index, and then for this node to apply the log up to that index.
/// </remarks>
internal sealed class ReadBarrier
{
    private const int MaxCallersWithoutPause = 256;
    private const int SingleNodeReadsPerSample = 64;

    // Marks this node's own reads in the metrics, as opposed to read index requests from followers.
    private const string RequesterTag = "here";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReadIndexTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PauseAfterBusyRound = TimeSpan.FromMilliseconds(1);

    private readonly IConsensus node;
    private readonly ReplicatedPlacement placement;
    private readonly LeaderMonitor leaderMonitor;
    private readonly Func<string> getUnavailableReason;
    private readonly TimeProvider time;

    private readonly RequestCoalescer<RoundResult> rounds;

    private uint singleNodeReadCount;

    public ReadBarrier(
        IConsensus node, ReplicatedPlacement placement, LeaderMonitor leaderMonitor, Func<string> getUnavailableReason, TimeProvider time)
    {
        this.node = node;
        this.placement = placement;
        this.leaderMonitor = leaderMonitor;
        this.getUnavailableReason = getUnavailableReason;
        this.time = time;
        rounds = new RequestCoalescer<RoundResult>(RunRoundAsync, GetPauseAfterRound, time, RequesterTag);
    }

    /// <summary>
    /// Returns the state to answer the read from. During an election, this method waits briefly for a new leader.
    /// </summary>
    /// <param name="deadline">The time (UTC) at which the caller stops waiting.</param>
    /// <param name="cancellationToken">
    /// Ends a read with a deadline at once. Other reads check it between rounds, which end by themselves.
    /// </param>
    /// <exception cref="ReplicationException">
    /// There is no leader, the leader cannot reach a majority, or this node lags far behind.
    /// </exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        using var span = ReplicationTracing.Source.StartActivity("read barrier");
        var startTimestamp = time.GetTimestamp();

        // Each wait with a token registers a callback. Thousands of reads without a deadline would share one token.
        var waitToken = deadline == DateTime.MaxValue ? CancellationToken.None : cancellationToken;

        // A single node proves its leadership without a message, which costs less than waiting for a shared round.
        // If it is not the leader yet, the read joins a round after all.
        if (node.HasOneMember && await ProveLeadershipAsync(waitToken) is { } readIndex)
        {
            RecordSingleNodeRead(startTimestamp);
            return await WaitForCaughtUpStateAsync(readIndex).WaitAsync(waitToken);
        }

        while (true)
        {
            var round = await rounds.JoinAsync(waitToken);
            if (round.HasReadIndex)
            {
                return await round.CaughtUpStateTask.WaitAsync(waitToken);
            }

            // The round got no read index, so wait for a leader and try again.
            cancellationToken.ThrowIfCancellationRequested();
            if (LeaderWait.HasExpired(startTimestamp, deadline, time))
            {
                throw new ReplicationException(ReplicationFailure.Unavailable, getUnavailableReason());
            }

            await leaderMonitor.WaitForChangeAsync(RetryDelay, time, cancellationToken);
        }
    }

    // A pause follows a round with many callers, so that more reads share the next round.
    private static TimeSpan GetPauseAfterRound(int callerCount) =>
        callerCount > MaxCallersWithoutPause ? PauseAfterBusyRound : TimeSpan.Zero;

    // Returns the read index, or null if this node is not the leader.
    private ValueTask<long?> ProveLeadershipAsync(CancellationToken waitToken)
    {
        var proof = node.ProveLeadershipAsync(witness: default, node.Lifetime);
        return proof.IsCompleted ? proof : new ValueTask<long?>(proof.AsTask().WaitAsync(waitToken));
    }

    // Records the metrics of a read that joined no round. Only a sample of these reads is timed, because timing costs
    // more than the proof of leadership. The counter only picks the sample, so it need not be thread-safe.
    private void RecordSingleNodeRead(long startTimestamp)
    {
        var tag = ReplicationMetrics.Tag("asked_by", RequesterTag);
        ReplicationMetrics.Reads.Add(1, tag);
        var isSampled = singleNodeReadCount % SingleNodeReadsPerSample == 0;
        singleNodeReadCount++;
        if (isSampled)
        {
            ReplicationMetrics.ReadIndexTime.Record(time.GetElapsedTime(startTimestamp).TotalSeconds, tag);
        }
    }

    private async Task<RoundResult> RunRoundAsync()
    {
        var readIndex = node.IsLeader
            ? await ProveLeadershipAsync(CancellationToken.None)
            : await RequestReadIndexAsync();
        if (readIndex is null)
        {
            return new RoundResult(CaughtUpStateTask: null);
        }

        // Do not await this task, so that the next round can start while entries are being applied.
        return new RoundResult(WaitForCaughtUpStateAsync(readIndex.Value));
    }

    private async Task<long?> RequestReadIndexAsync()
    {
        // The request carries this node's term, which the leader counts towards the proof of its leadership.
        var term = node.Term;
        if (node.LeaderClient is not { } leader)
        {
            return null;
        }

        try
        {
            var response = await leader.ReadIndexAsync(term, ReadIndexTimeout, leaderMonitor.LeaderChangedToken);
            return response.CommitIndex;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // The peer is no longer the leader or cannot be reached. The next round looks up the leader again.
            return null;
        }
    }

    // Returns the current state once the index is applied. That state may contain later entries too.
    private async Task<PlacementSnapshot> WaitForCaughtUpStateAsync(long index)
    {
        var applyTask = node.WaitForApplyAsync(index, node.Lifetime);
        if (!applyTask.IsCompletedSuccessfully)
        {
            try
            {
                await applyTask.AsTask().WaitAsync(ApplyTimeout, time, leaderMonitor.StoppedToken);
            }
            catch (TimeoutException)
            {
                throw new ReplicationException(ReplicationFailure.Unavailable, "this node lags too far behind the leader; try another node");
            }
            catch (OperationCanceledException stopped) when (stopped.CancellationToken == leaderMonitor.StoppedToken)
            {
                throw LeaderMonitor.CreateStoppedException();
            }
        }

        return placement.Current;
    }

    private readonly record struct RoundResult(Task<PlacementSnapshot>? CaughtUpStateTask)
    {
        [MemberNotNullWhen(true, nameof(CaughtUpStateTask))]
        public bool HasReadIndex => CaughtUpStateTask is not null;
    }
}
