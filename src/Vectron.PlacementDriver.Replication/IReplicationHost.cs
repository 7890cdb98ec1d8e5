using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Proposes commands and serves reads on this node's copy of the replicated state. The real implementation is a Raft
/// member. Tests of the higher layers use an in-memory implementation.
/// </summary>
public interface IReplicationHost
{
    /// <summary>This node's current role and progress.</summary>
    RaftNodeStatus Status { get; }

    /// <summary>The same role as in <see cref="Status"/>, for callers that need nothing else.</summary>
    RaftRole Role { get; }

    /// <summary>The last state applied on this node, which may lag behind the leader's. Never blocks.</summary>
    PlacementSnapshot Current { get; }

    /// <summary>
    /// The time in Unix milliseconds that this node would stamp on an entry now if it were the leader: see
    /// <see cref="ClusterClock"/>.
    /// </summary>
    long NowUnixMs { get; }

    /// <summary>The worker heartbeats that this leader has received but not yet written to the log.</summary>
    HeartbeatBuffer BufferedHeartbeats { get; }

    /// <summary>
    /// Commits a command to a majority of the nodes, applies it on this node, and returns its outcome. A follower
    /// forwards the command to the leader. During an election, the call waits briefly for a new leader.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="key">The idempotency key, which prevents the command from running twice; may be null.</param>
    /// <param name="by">
    /// Who asks, for the history; null for the driver itself. Dropped if the feature level cannot store it.
    /// </param>
    /// <param name="deadline">
    /// The caller's deadline in UTC; <see cref="DateTime.MaxValue"/> for none. If there is still no leader shortly
    /// before the deadline, the call fails with an exception that explains why.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ReplicationException">
    /// The command was not carried out, or its outcome is unknown: see the exception's kind.
    /// </exception>
    /// <exception cref="OperationCanceledException">
    /// <paramref name="cancellationToken"/> was cancelled; the command may still be carried out.
    /// </exception>
    Task<CommittedCommand> ProposeAsync(
        Command command, IdempotencyKey? key, string? by, DateTime deadline, CancellationToken cancellationToken);

    /// <summary>
    /// Returns a state that reflects every write acknowledged by any node before this call. Concurrent callers share the work.
    /// </summary>
    /// <param name="deadline">The caller's deadline; see <see cref="ProposeAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ReplicationException">There is no leader, or the leader cannot reach a majority.</exception>
    /// <exception cref="OperationCanceledException">
    /// <paramref name="cancellationToken"/> was cancelled. A read without a deadline may notice that late, but always
    /// ends within 30 seconds.
    /// </exception>
    ValueTask<PlacementSnapshot> ReadAsync(DateTime deadline, CancellationToken cancellationToken);

    /// <summary>
    /// Asks every member for its status and returns the reports sorted by node id. A member that does not answer within
    /// a second is reported as silent.
    /// </summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    Task<ImmutableArray<MemberReport>> DescribeMembersAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Asks every member which credentials it knows. The answer for a member that stays silent only names that member.
    /// </summary>
    Task<ListCallersResponse[]> AskCallersAsync(ListCallersRequest query, CancellationToken cancellationToken);

    /// <summary>Changes the cluster's members or its leader. A follower forwards the request.</summary>
    Task<MemberChangeResult> ChangeMembersAsync(ChangeMembersRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Calls the observer with the current state, and then with each new state and its changes, in order. If the
    /// changes are null, the observer must discard what it derived from earlier states. The observer gets each state
    /// before it becomes visible through <see cref="Current"/> or <see cref="ReadAsync"/>.
    /// </summary>
    /// <param name="observer">Called synchronously while an entry is applied: must be quick and must not throw.</param>
    void Observe(Action<PlacementSnapshot, StateChanges?> observer);
}
