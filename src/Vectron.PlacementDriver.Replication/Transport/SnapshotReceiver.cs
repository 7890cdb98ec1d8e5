using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Receives a snapshot from the leader into a file, verifies it there, and only then passes it to the log.</summary>
internal sealed class SnapshotReceiver(
    RaftEngine engine, AppendGate gate, ChecksumGuard checksums, SnapshotStore snapshots, long maxSnapshotBytes,
    ILogger logger) : IDisposable
{
    private readonly SemaphoreSlim receiveLock = new(1);

    // Each new transfer replaces this source and cancels the old one, so that the old transfer releases receiveLock.
    private CancellationTokenSource currentTransfer = new();

    /// <summary>
    /// Receives a snapshot, and aborts any earlier transfer. A leader sends one snapshot at a time, so the earlier
    /// transfer can never finish. The abort is needed because the old connection may look open for a minute if its
    /// sender lost power.
    /// </summary>
    /// <exception cref="RpcException">
    /// INVALID_ARGUMENT when the stream is not a complete, valid snapshot; ABORTED when a newer transfer has begun;
    /// RESOURCE_EXHAUSTED when the disk has no room for the snapshot; DATA_LOSS when the header is damaged.
    /// </exception>
    public async Task<InstallSnapshotResponse> ReceiveAsync(
        IAsyncStreamReader<InstallSnapshotRequest> stream, PeerCaller caller, CancellationToken cancellationToken)
    {
        var header = await ReadHeaderAsync(stream, caller, cancellationToken);
        var ownTerm = engine.AuditTrail.Term;
        var isFromFormerLeader = header.Term < ownTerm;
        if (isFromFormerLeader)
        {
            return new InstallSnapshotResponse { Term = ownTerm, Outcome = AppendOutcome.Rejected };
        }

        var thisTransfer = new CancellationTokenSource();
        var earlierTransfer = Interlocked.Exchange(ref currentTransfer, thisTransfer);
        await earlierTransfer.CancelAsync();
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, thisTransfer.Token);
        try
        {
            return await StoreAndInstallAsync(stream, header, caller, linked.Token);
        }
        catch (OperationCanceledException) when (thisTransfer.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Aborted, "a newer snapshot transfer has started"));
        }
    }

    /// <inheritdoc />
    public void Dispose() => receiveLock.Dispose();

    private async Task<InstallSnapshotResponse> StoreAndInstallAsync(
        IAsyncStreamReader<InstallSnapshotRequest> stream, SnapshotHeader header, PeerCaller caller, CancellationToken cancellationToken)
    {
        await receiveLock.WaitAsync(cancellationToken);
        try
        {
            var path = snapshots.CreateUnfinishedPath();

            // Disposal deletes the file, so a failed transfer leaves nothing behind.
            using var snapshot = new ReceivedSnapshot(path, header.SnapshotTerm);
            await StoreAsync(stream, header, path, cancellationToken);
            VerifySnapshot(header, path);
            return await gate.InstallAsync(header, snapshot, caller, cancellationToken);
        }
        finally
        {
            _ = receiveLock.Release();
        }
    }

    private async Task<SnapshotHeader> ReadHeaderAsync(
        IAsyncStreamReader<InstallSnapshotRequest> stream, PeerCaller caller, CancellationToken cancellationToken)
    {
        var hasFirstPart = await stream.MoveNext(cancellationToken);
        var header = hasFirstPart ? stream.Current.Header : null;
        if (header is null)
        {
            throw PeerRequestValidator.CreateInvalidArgumentError("a snapshot must begin with its header");
        }

        checksums.RequireIntact(header, caller.FromNodeId);
        PeerRequestValidator.Validate(header, maxSnapshotBytes);
        return header;
    }

    private async Task StoreAsync(
        IAsyncStreamReader<InstallSnapshotRequest> stream, SnapshotHeader header, string path, CancellationToken cancellationToken)
    {
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None);
        while (await stream.MoveNext(cancellationToken))
        {
            var part = stream.Current;
            if (part.PartCase is not InstallSnapshotRequest.PartOneofCase.Chunk)
            {
                throw PeerRequestValidator.CreateInvalidArgumentError("only chunks may follow the snapshot header");
            }

            if (part.Chunk.Length > PeerChannel.ChunkSize)
            {
                throw PeerRequestValidator.CreateInvalidArgumentError($"a chunk of {part.Chunk.Length} bytes is longer than the limit of {PeerChannel.ChunkSize}");
            }

            if (file.Length + part.Chunk.Length > header.Length)
            {
                throw PeerRequestValidator.CreateInvalidArgumentError($"the snapshot is longer than the {header.Length} bytes that its header declares");
            }

            RequireDiskSpace(header, file.Length);
            await file.WriteAsync(part.Chunk.Memory, cancellationToken);
        }

        if (file.Length != header.Length)
        {
            throw PeerRequestValidator.CreateInvalidArgumentError($"the snapshot ends after {file.Length} of {header.Length} bytes");
        }
    }

    // The node would exit if its log ran out of space. Other programs may use the disk too, so check before each chunk.
    private void RequireDiskSpace(SnapshotHeader header, long receivedBytes)
    {
        var neededBytes = 2 * header.Length; // Installing the snapshot makes a second copy of it.
        if (!snapshots.HasRoomFor(neededBytes - receivedBytes))
        {
            var reason = $"the disk has no room for the snapshot: installing it needs {neededBytes} bytes in addition to the log. Free some space";
            TransportLog.SnapshotNotTaken(logger, header.SnapshotIndex, reason);
            throw new RpcException(new Status(StatusCode.ResourceExhausted, reason));
        }
    }

    private static void VerifySnapshot(SnapshotHeader header, string path)
    {
        SnapshotFileHeader fileHeader;
        try
        {
            fileHeader = SnapshotFile.Verify(path);
        }
        catch (DataDirectoryException e)
        {
            var reason = e.MessageWithoutAdvice.Replace(path, "the received snapshot", StringComparison.Ordinal);
            throw PeerRequestValidator.CreateInvalidArgumentError(reason);
        }

        if (fileHeader.Index != header.SnapshotIndex || fileHeader.Term != header.SnapshotTerm)
        {
            throw PeerRequestValidator.CreateInvalidArgumentError(
                $"the header says index {header.SnapshotIndex}, term {header.SnapshotTerm}, " +
                $"but the snapshot has index {fileHeader.Index}, term {fileHeader.Term}");
        }
    }
}
