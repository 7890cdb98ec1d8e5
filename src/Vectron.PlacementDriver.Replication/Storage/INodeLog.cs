using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// A node's log. The library's Raft uses it as <see cref="IPersistentState"/>. What a follower's append acknowledges is on disk, no
/// entry is applied before the whole log was checked, and terms never decrease within the log.
/// </summary>
internal interface INodeLog : IPersistentState, IAsyncDisposable
{
    /// <summary>
    /// The most entries that are read at once. A request hardly holds more, and the library asks for all that a follower lacks with every
    /// heartbeat, even while that one is down.
    /// </summary>
    const int LongestList = 4096;

    /// <summary>The last entry that the state contains.</summary>
    long LastAppliedIndex { get; }

    /// <summary>Completes with the error once the disk or the state machine has failed; otherwise it never completes.</summary>
    Task<Exception> Failed { get; }

    /// <summary>Measures the writes.</summary>
    DiskWatch Disk { get; }

    /// <summary>The traced entries among those that this node appended as leader.</summary>
    TracedEntries Traced { get; }

    /// <summary>Throws when the disk is almost full.</summary>
    /// <exception cref="IOException">The disk is almost full.</exception>
    void RequireSpace();

    /// <summary>Copies about one chunk of entries into a request; false when a snapshot has replaced them.</summary>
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

    /// <summary>Called once this node has given its vote, which is in the log by then.</summary>
    void Voted(long term, ClusterMemberId candidate)
    {
    }
}
