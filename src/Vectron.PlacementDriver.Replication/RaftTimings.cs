namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Timeouts and intervals for communication between nodes. A disk that stalls longer than the election timeout causes a
/// change of leader.
/// </summary>
public sealed record RaftTimings
{
    /// <summary>The minimum time that a follower waits for the leader before it starts an election.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The maximum election timeout. Each node picks a random value between the minimum and this maximum.
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>The leader's heartbeat interval. It must be at most half the minimum election timeout.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a node may take to receive each chunk of a snapshot, and to install the complete snapshot.
    /// </summary>
    public TimeSpan SnapshotTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The timeout of a StandForElection call. A Hello call, which asks a peer for its identity, gets
    /// this time plus <see cref="ConnectTimeout"/>.
    /// </summary>
    public TimeSpan ControlCallTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for fetching a peer's state hashes. A large state takes seconds to hash.</summary>
    public TimeSpan CompareStateTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a membership change keeps calling a node that does not answer, in case the node is still starting.
    /// </summary>
    public TimeSpan HelloRetryDuration { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The longest delay between two Hello calls to a node that did not answer.</summary>
    public TimeSpan HelloRetryDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How often a node logs that it is waiting for other nodes.</summary>
    public TimeSpan WaitingLogInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval between HTTP/2 pings on a peer connection, and also the timeout of each ping.</summary>
    public TimeSpan KeepAlivePingInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The initial pre-vote timeout, before any backoff. It is short because the voter answers without writing to disk.
    /// </summary>
    public TimeSpan PreVoteTimeout => ElectionTimeoutMin / 4;

    /// <summary>The initial vote timeout, before any backoff. It allows time for one disk write by the voter.</summary>
    public TimeSpan VoteTimeout => ElectionTimeoutMin;

    /// <summary>
    /// The timeout of an append. A leader with only one follower left resigns as soon as a single append times out. The
    /// timeout is therefore as long as the maximum election timeout, so that one slow flush does not cause a leader
    /// change.
    /// </summary>
    public TimeSpan AppendTimeout => ElectionTimeoutMax;

    /// <summary>
    /// How long a replication round waits for a snapshot to reach a follower. The wait is long enough for a small
    /// snapshot. It is kept short because the round holds the log's read lock while it waits.
    /// </summary>
    public TimeSpan SnapshotWaitTime => ElectionTimeoutMin * 0.3;

    /// <summary>
    /// The timeout of a connection attempt. If a call times out first, the attempt continues, and the next call uses
    /// the connection. In the same way, a lookup of the name outlives the attempt, and serves the next one.
    /// </summary>
    public TimeSpan ConnectTimeout => ElectionTimeoutMax * 2;

    /// <summary>A write to the log that takes longer than this is reported as slow.</summary>
    public TimeSpan SlowWriteThreshold => ElectionTimeoutMin * 0.4;
}
