using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// The single entry point for a leader's entries and snapshots. It handles one request at a time, keeps appends in the
/// order in which they were sent, and skips entries that this node already has. Once a <see cref="Conflict"/> is found,
/// it refuses all requests.
/// </summary>
internal sealed class AppendGate(IRaftEngine engine, ILogger logger) : IDisposable
{
    private readonly SemaphoreSlim gate = new(1);

    // The term and the sequence number of the newest append. Only the holder of the gate changes them.
    private long lastTerm;
    private long lastSequence;

    // Set while InstallAsync holds the gate and installs a snapshot. Appends read the flag without taking the gate.
    private volatile bool isInstalling;
    private volatile HistoryConflict? conflict;

    /// <summary>Raised once, when a leader's log contradicts this node's committed entries.</summary>
    public event Action<HistoryConflict>? ConflictFound;

    /// <summary>
    /// Raised before installing a snapshot that might lack this node's committed entries, so that a handler can back
    /// them up. If a handler throws, the snapshot is not installed.
    /// </summary>
    public event Action<SnapshotHeader>? ReplacingHistory;

    /// <summary>The conflict that was found, now or before the last restart; null when there is none.</summary>
    public HistoryConflict? Conflict
    {
        get => conflict;
        set => conflict = value;
    }

    /// <summary>Throws if a conflict has been found, so that the peer's call is refused.</summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION, with the conflict.</exception>
    public void RequireNoHistoryConflict()
    {
        if (conflict is { } knownConflict)
        {
            // The calling node displays this message, so the message describes this node in the third person.
            var reason = $"it has stopped serving and reports: {knownConflict.Describe()}";
            throw new RpcException(new Status(StatusCode.FailedPrecondition, reason));
        }
    }

    /// <summary>
    /// Whether a leader has shown itself since the given append: a later append has arrived, or a snapshot is being
    /// installed.
    /// </summary>
    public bool HasLaterAppendOrIsInstalling(long term, long sequence)
    {
        if (isInstalling)
        {
            return true;
        }

        var newestTerm = Volatile.Read(ref lastTerm);
        var newestSequence = Volatile.Read(ref lastSequence);
        return newestTerm == term ? newestSequence > sequence : newestTerm > term;
    }

    /// <summary>Handles an append. Acknowledged entries are on disk.</summary>
    /// <exception cref="RpcException">
    /// ABORTED when a later append from this leader has already arrived; INVALID_ARGUMENT when the request is invalid;
    /// FAILED_PRECONDITION after a conflict.
    /// </exception>
    public async Task<AppendEntriesResponse> AppendAsync(
        AppendEntriesRequest request, PeerCaller caller, CancellationToken cancellationToken)
    {
        PeerRequestValidator.Validate(request);
        if (isInstalling && request.Term >= engine.Term)
        {
            // A snapshot is being installed. Answer without waiting for it, so that the leader knows that this node is
            // alive. The leader can rely on that answer: this node cannot vote for anyone else during the installation.
            return new AppendEntriesResponse { Term = engine.Term, Outcome = AppendOutcome.Rejected, LastIndex = engine.LastIndex };
        }

        await gate.WaitAsync(cancellationToken);
        try
        {
            AdvanceSequenceOrThrowIfStale(request);
            var newConflict = await HistoryCheck.FindAppendConflictAsync(
                engine, request, caller.FromNodeId, cancellationToken);
            RecordAndThrowIfConflict(newConflict);
            ReplicationMetrics.AppendsReceived.Add(1);
            var overlap = await AppendOverlap.FindAsync(engine, request, cancellationToken);
            if (overlap.SkippedCount > 0)
            {
                ReplicationMetrics.DuplicateEntriesSkipped.Add(overlap.SkippedCount);
            }

            var result = await engine.ReceiveEntriesAsync(caller, request, overlap);
            return new AppendEntriesResponse
            {
                Term = result.Term,
                Outcome = WireOutcome.ToWire(result.Value.Result),
                LastIndex = ChooseLastIndexToReport(request, result),
            };
        }
        finally
        {
            _ = gate.Release();
        }
    }

    private void AdvanceSequenceOrThrowIfStale(AppendEntriesRequest request)
    {
        if (request.Term == lastTerm && request.Sequence <= lastSequence)
        {
            ReplicationMetrics.StaleAppends.Add(1);
            TransportLog.StaleAppend(logger, request.Sequence, request.Term, lastSequence);
            throw new RpcException(new Status(
                StatusCode.Aborted, $"sequence {request.Sequence} of term {request.Term} is stale: sequence {lastSequence} has already arrived"));
        }

        // An append from the leader of an earlier term passes without being recorded. The engine will reject it.
        if (request.Term >= lastTerm)
        {
            lastTerm = request.Term;
            lastSequence = request.Sequence;
        }
    }

    private void RecordAndThrowIfConflict(HistoryConflict? newConflict)
    {
        if (newConflict is not null && conflict is null)
        {
            conflict = newConflict;
            ConflictFound?.Invoke(newConflict);
        }

        RequireNoHistoryConflict();
    }

    private long ChooseLastIndexToReport(AppendEntriesRequest request, Result<ReplicationStatus> result)
    {
        var isFromCurrentLeader = request.Term >= result.Term;
        var rejectedCurrentLeader = isFromCurrentLeader && result.Value.Result is HeartbeatResult.Rejected;
        var logReachesPrevIndex = request.PrevIndex <= result.Value.LastIndex;
        if (rejectedCurrentLeader && logReachesPrevIndex)
        {
            // This log has an entry at PrevIndex, but not the leader's entry. Let the leader resume at the commit
            // index, up to which the logs agree. Otherwise the leader would go back one entry per round, and a round
            // takes a second whenever another member is unresponsive.
            return engine.CommitIndex;
        }

        return result.Value.LastIndex;
    }

    /// <summary>
    /// Installs a received snapshot with its member list, unless this node has already committed the snapshot's
    /// entries.
    /// </summary>
    public async Task<InstallSnapshotResponse> InstallAsync(
        SnapshotHeader header, ReceivedSnapshot snapshot, PeerCaller caller, CancellationToken cancellationToken)
    {
        await gate.WaitAsync(cancellationToken);
        try
        {
            var newConflict = await HistoryCheck.FindSnapshotConflictAsync(
                engine, header, caller.FromNodeId, cancellationToken);
            RecordAndThrowIfConflict(newConflict);

            var isRedundant = IsFromCurrentLeader(header) && header.SnapshotIndex <= engine.CommitIndex;
            if (isRedundant)
            {
                return new InstallSnapshotResponse { Term = engine.Term, Outcome = AppendOutcome.Replicated };
            }

            isInstalling = true;
            await AnnounceIfReplacingHistoryAsync(header, cancellationToken);
            var result = await engine.ReceiveSnapshotAsync(caller, header, snapshot);
            if (result.Value is not HeartbeatResult.Rejected)
            {
                ReplicationMetrics.SnapshotsInstalled.Add(1);
            }

            return new InstallSnapshotResponse { Term = result.Term, Outcome = WireOutcome.ToWire(result.Value) };
        }
        finally
        {
            isInstalling = false;
            _ = gate.Release();
        }
    }

    private bool IsFromCurrentLeader(SnapshotHeader header) => header.Term >= engine.Term;

    private async Task AnnounceIfReplacingHistoryAsync(SnapshotHeader header, CancellationToken cancellationToken)
    {
        if (!IsFromCurrentLeader(header))
        {
            return; // The engine will reject the snapshot, so it replaces nothing.
        }

        var continuesHistory = await HistoryCheck.IsContinuationAsync(engine, header, cancellationToken);
        if (!continuesHistory)
        {
            ReplacingHistory?.Invoke(header);
        }
    }

    /// <inheritdoc />
    public void Dispose() => gate.Dispose();
}
