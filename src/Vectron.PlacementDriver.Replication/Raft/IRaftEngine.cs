using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// The parts of DotNext's Raft that our extensions use. The simulation replaces it with a model of DotNext's observed
/// behaviour.
/// </summary>
internal interface IRaftEngine
{
    /// <summary>
    /// A token that stays active while this node is the leader and has committed an entry of its own term. Otherwise it
    /// is cancelled.
    /// </summary>
    CancellationToken LeadershipToken { get; }

    /// <summary>The term of this node's latest leadership; 0 if it has never been the leader.</summary>
    long LeadershipTerm { get; }

    /// <summary>The log's term, which may already be a newer leader's term.</summary>
    long Term { get; }

    /// <summary>The index of the last entry in the log.</summary>
    long LastIndex { get; }

    /// <summary>The index of the last entry known to be committed.</summary>
    long CommitIndex { get; }

    /// <summary>Cancelled when the node stops.</summary>
    CancellationToken Lifetime { get; }

    /// <summary>The members that count towards a majority, this node included.</summary>
    IReadOnlyCollection<IVotingMember> VotingMembers { get; }

    /// <summary>
    /// Appends an entry on the leader and waits until the log is applied up to that entry's index. By then, a new
    /// leader may have overwritten the entry. Exceptions from DotNext and <see cref="Storage.INodeLog"/> pass through.
    /// </summary>
    ValueTask ReplicateAsync(BinaryLogEntry entry, CancellationToken cancellationToken);

    /// <summary>The terms of the entries from <paramref name="firstIndex"/> to <paramref name="lastIndex"/>.</summary>
    ValueTask<long[]> ReadTermsAsync(long firstIndex, long lastIndex, CancellationToken cancellationToken);

    /// <summary>
    /// Copies entries from the range into a request, up to the request's approximate size limit. Returns false if a
    /// snapshot has replaced those entries.
    /// </summary>
    ValueTask<bool> ReadEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Commits the entries up to an index, which a majority of the members must have. A follower counts once it has the
    /// entries on disk. The leader counts as soon as they are in its log, but applies them only after its own flush.
    /// The commit index never decreases.
    /// </summary>
    ValueTask CommitAsync(long index, CancellationToken cancellationToken);

    /// <summary>
    /// Appends the request's entries that are not in the log yet. Entries are acknowledged only once they are on disk.
    /// </summary>
    ValueTask<Result<ReplicationStatus>> ReceiveEntriesAsync(PeerCaller caller, AppendEntriesRequest request, AppendOverlap overlap);

    /// <summary>Installs a snapshot: first the member list, then the state.</summary>
    ValueTask<Result<HeartbeatResult>> ReceiveSnapshotAsync(PeerCaller caller, SnapshotHeader header, ReceivedSnapshot snapshot);
}
