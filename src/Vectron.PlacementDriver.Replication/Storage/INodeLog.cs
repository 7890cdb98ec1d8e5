using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// A node's Raft log, which DotNext uses as <see cref="IPersistentState"/>. A follower's acknowledged entries are on
/// disk, the whole log is verified before any entry is applied, and terms never decrease within the log.
/// </summary>
/// <remarks>Use the log only through this interface. Its class also inherits DotNext's own log.</remarks>
internal interface INodeLog : IPersistentState, IAsyncDisposable
{
    /// <summary>
    /// The maximum number of entries per read. An append request rarely holds more than this anyway. Without the limit,
    /// every heartbeat would make DotNext read all the entries that a follower lacks, even while the follower is down.
    /// </summary>
    const int MaxEntriesPerRead = 4096;

    /// <summary>The index of the last entry that was applied to the state.</summary>
    long LastAppliedIndex { get; }

    /// <summary>Completes with the error once the disk or the state machine has failed; otherwise it never completes.</summary>
    Task<Exception> Failed { get; }

    /// <summary>Measures how long disk writes take.</summary>
    DiskMonitor Disk { get; }

    /// <summary>The trace contexts of the entries that this node appended as leader.</summary>
    TracedEntries Traced { get; }

    /// <summary>Throws when the disk is almost full.</summary>
    /// <exception cref="IOException">The disk is almost full.</exception>
    void ThrowIfDiskFull();

    /// <summary>
    /// Copies entries into an append request until the request reaches its size limit. Returns false if a snapshot has
    /// replaced those entries.
    /// </summary>
    /// <exception cref="OperationCanceledException">The call was canceled, or the log is being closed.</exception>
    ValueTask<bool> TryCopyEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken);

    /// <summary>Returns the path of a file of the log or its snapshot that was deleted or emptied; null if there is none.</summary>
    string? FindLostFile();

    /// <summary>Writes the log and its snapshot again from memory, if a file of theirs is lost.</summary>
    /// <exception cref="IOException">The files cannot be written. The log still works as before.</exception>
    Task RestoreLostFilesAsync();

    /// <summary>Whether a term or a vote is being written.</summary>
    bool IsWritingVote { get; }

    /// <summary>
    /// Called before a vote request is handled, so that the log can store the candidate's term and the vote in a single
    /// write.
    /// </summary>
    void BeginVoteRequest(VoteCandidate candidate);

    /// <summary>Called after a vote request has been answered. Pairs with <see cref="BeginVoteRequest"/>.</summary>
    void EndVoteRequest(VoteCandidate candidate);
}
