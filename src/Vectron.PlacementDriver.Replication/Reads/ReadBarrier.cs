using System.Runtime.CompilerServices;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Reads;

/// <summary>
/// Delays a read until this node's state contains every write that was acknowledged before the read arrived. Concurrent
/// reads share one read index round, so an individual read needs no timer or index of its own.
/// </summary>
internal sealed class ReadBarrier
{
    private const int BusyThreshold = 256;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ReadIndexTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ApplyTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PauseWhenBusy = TimeSpan.FromMilliseconds(1);

    private readonly IConsensus node;
    private readonly ReplicatedPlacement placement;
    private readonly RequestCoalescer<Task<PlacementSnapshot>?> rounds;
    private readonly LeaderMonitor leaders;
    private readonly Func<string> whyUnavailable;
    private readonly TimeProvider time;

    public ReadBarrier(
        IConsensus node, ReplicatedPlacement placement, LeaderMonitor leaders, Func<string> whyUnavailable, TimeProvider time)
    {
        this.node = node;
        this.placement = placement;
        this.leaders = leaders;
        this.whyUnavailable = whyUnavailable;
        this.time = time;
        rounds = new RequestCoalescer<Task<PlacementSnapshot>?>(
            FindStateAsync, callers => callers > BusyThreshold ? PauseWhenBusy : TimeSpan.Zero, time, "here");
    }

    /// <summary>
    /// Returns the state to answer the read from. During an election, it waits briefly for a new leader.
    /// </summary>
    /// <param name="deadline">When the caller stops waiting, UTC.</param>
    /// <param name="cancellationToken">Checked between rounds; a round ends by itself within seconds.</param>
    /// <exception cref="ReplicationException">No leader, or it cannot reach a majority, or this node lags far behind.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        using var span = ReplicationTracing.Source.StartActivity("read barrier");
        var began = time.GetTimestamp();
        while (true)
        {
            // Do not pass the caller's token. Thousands of callers would each need their own registration.
            if (await rounds.JoinAsync(CancellationToken.None) is { } state)
            {
                return await state;
            }

            cancellationToken.ThrowIfCancellationRequested();

            if (ProposalBatcher.IsOverdue(began, deadline, time))
            {
                throw new ReplicationException(ReplicationFailure.Unavailable, whyUnavailable());
            }

            await leaders.WaitAsync(RetryDelay, time, cancellationToken);
        }
    }

    // Waiting for the index is a separate task, so that the next round can start while entries are being applied.
    private async Task<Task<PlacementSnapshot>?> FindStateAsync()
    {
        var index = node.IsLeader
            ? await node.ProveLeadershipAsync(witness: default, node.Lifetime)
            : await AskLeaderAsync();
        return index is { } applied ? StateAtAsync(applied) : null;
    }

    private async Task<PlacementSnapshot> StateAtAsync(long index)
    {
        var applied = node.WaitForApplyAsync(index, node.Lifetime);
        if (!applied.IsCompletedSuccessfully)
        {
            try
            {
                await applied.AsTask().WaitAsync(ApplyTimeout, time);
            }
            catch (TimeoutException)
            {
                throw new ReplicationException(ReplicationFailure.Unavailable, "this node lags too far behind the leader; try another node");
            }
        }

        return placement.Current;
    }

    private async Task<long?> AskLeaderAsync()
    {
        var term = node.Term;
        if (node.LeaderCalls is not { } leader)
        {
            return null;
        }

        try
        {
            return (await leader.ReadIndexAsync(term, ReadIndexTimeout, leaders.UntilChange)).CommitIndex;
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // The peer is no longer the leader or cannot be reached. The next round looks up the leader again.
            return null;
        }
    }
}
