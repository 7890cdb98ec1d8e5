namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Timeouts and intervals between nodes. A disk that stalls longer than the election timeout causes a change of leader.
/// </summary>
public sealed record RaftTimings
{
    /// <summary>The minimum time that a follower waits for the leader before it starts an election.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The maximum election timeout. Each node picks a random value between the minimum and this maximum.
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>The leader's heartbeat interval; less than half the minimum election timeout.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a node may take to receive each chunk of a snapshot, and to install the complete snapshot.
    /// </summary>
    public TimeSpan Snapshot { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The deadline of a Resign call. A Hello call gets this time plus <see cref="Connect"/>.</summary>
    public TimeSpan Hello { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The deadline for fetching a peer's state hashes. A large state takes seconds to hash.</summary>
    public TimeSpan CompareState { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a membership change retries a node that does not answer, in case it is still starting.
    /// </summary>
    public TimeSpan HelloRetryTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Pause between two Hellos to a node that did not answer.</summary>
    public TimeSpan HelloRetryDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How often a node logs that it is waiting for other nodes.</summary>
    public TimeSpan WaitingLogInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Pause between two HTTP/2 pings on a peer connection, and the time a ping may take.</summary>
    public TimeSpan KeepAlivePing { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The initial pre-vote deadline, before any backoff. The answer needs no disk write.</summary>
    public TimeSpan PreVote => ElectionTimeoutMin / 4;

    /// <summary>The initial vote deadline, before any backoff. The voter writes to its disk once.</summary>
    public TimeSpan Vote => ElectionTimeoutMin;

    /// <summary>
    /// The deadline of an append. It equals the maximum election timeout, because a leader with only one follower left
    /// resigns when a single append is late. One slow flush must not cause a leader change.
    /// </summary>
    public TimeSpan Append => ElectionTimeoutMax;

    /// <summary>
    /// How long a replication round waits for a small snapshot to arrive. The round holds the log's read lock while it
    /// waits.
    /// </summary>
    public TimeSpan SnapshotWait => ElectionTimeoutMin * 0.3;

    /// <summary>
    /// Deadline of a connection attempt, name resolution included. The attempt outlives a call with a shorter deadline, and the next
    /// call uses the connection.
    /// </summary>
    public TimeSpan Connect => ElectionTimeoutMax * 2;

    /// <summary>A write to the log that takes longer than this is reported as slow.</summary>
    public TimeSpan SlowWrite => ElectionTimeoutMin * 0.4;
}
