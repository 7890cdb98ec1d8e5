using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>A replication host whose calls hang until they are cancelled, and then fail with another error.</summary>
internal sealed class FailingOnCancellationHost(IReplicationHost inner) : IReplicationHost
{
    private int readCount;
    private int proposalCount;

    public int ReadCount => Volatile.Read(ref readCount);

    public int ProposalCount => Volatile.Read(ref proposalCount);

    public RaftNodeStatus Status => inner.Status;

    public RaftRole Role => inner.Role;

    public PlacementSnapshot Current => inner.Current;

    public long NowUnixMs => inner.NowUnixMs;

    public HeartbeatBuffer BufferedHeartbeats => inner.BufferedHeartbeats;

    public Task<CommittedCommand> ProposeAsync(
        Command command, IdempotencyKey? key, string? by, DateTime deadline, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref proposalCount);
        return FailAsync<CommittedCommand>(cancellationToken);
    }

    public ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref readCount);
        return new(FailAsync<PlacementSnapshot>(cancellationToken));
    }

    public Task<ListCallersResponse[]> AskCallersAsync(ListCallersRequest query, CancellationToken cancellationToken) =>
        inner.AskCallersAsync(query, cancellationToken);

    public Task<ImmutableArray<MemberReport>> DescribeMembersAsync(CancellationToken cancellationToken) =>
        FailAsync<ImmutableArray<MemberReport>>(cancellationToken);

    public Task<MemberChangeResult> ChangeMembersAsync(
        ChangeMembersRequest request, CancellationToken cancellationToken) =>
        FailAsync<MemberChangeResult>(cancellationToken);

    public void Observe(Action<PlacementSnapshot, StateChanges?> observer) => inner.Observe(observer);

    private static async Task<T> FailAsync<T>(CancellationToken cancellationToken)
    {
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new IOException("injected failure");
    }
}
