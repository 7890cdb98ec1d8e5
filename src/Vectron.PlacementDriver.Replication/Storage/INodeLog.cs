using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// A node's Raft log, which DotNext uses as <see cref="IPersistentState"/>. Every implementation guarantees that a
/// follower's acknowledged entries are on disk, that the whole log is verified before any entry is applied, and that
/// terms never decrease within the log.
/// </summary>
internal interface INodeLog : IPersistentState, IAsyncDisposable
{
    /// <summary>
    /// The maximum number of entries per read. A request rarely holds more. Without this limit, DotNext would read
    /// everything that a follower lacks on every heartbeat, even while the follower is down.
    /// </summary>
    const int MaxEntriesPerRead = 4096;

    /// <summary>The last entry that the state contains.</summary>
    long LastAppliedIndex { get; }

    /// <summary>Completes with the error once the disk or the state machine has failed; otherwise it never completes.</summary>
    Task<Exception> Failed { get; }

    /// <summary>Measures the writes.</summary>
    DiskMonitor Disk { get; }

    /// <summary>The traced entries that this node appended as leader.</summary>
    TracedEntries Traced { get; }

    /// <summary>Throws when the disk is almost full.</summary>
    /// <exception cref="IOException">The disk is almost full.</exception>
    void RequireSpace();

    /// <summary>
    /// Copies about one chunk of entries into a request. Returns false if a snapshot has replaced them.
    /// </summary>
    /// <exception cref="OperationCanceledException">Also thrown when the log is about to be closed.</exception>
    ValueTask<bool> CopyAsync(long first, long last, AppendEntriesRequest request, CancellationToken cancellationToken);

    /// <summary>Whether a term or a vote is being written.</summary>
    bool IsWritingVote => false;

    /// <summary>Announces a vote request, so that the log can store the candidate's term and the vote with one write.</summary>
    void Expect(VoteCandidate candidate)
    {
    }

    /// <summary>Called when the request that <see cref="Expect"/> announced has been answered.</summary>
    void Forget(VoteCandidate candidate)
    {
    }

    /// <summary>Called after this node has voted and the vote is in the log.</summary>
    void Voted(long term, ClusterMemberId candidate)
    {
    }
}
