using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Takes and restores backups. A backup is a snapshot of the state in its on-disk format. This file streams a backup to
/// the caller, and BackupService.Restore.cs has the calls of a restore.
/// </summary>
internal sealed partial class BackupService(
    StateReader reader, CommandProposer proposer, IReplicationHost replication, LargeReadMiddleware largeReads,
    IncomingStateGuard memory, SavedBackupFinder savedBackups)
    : Protocol.Admin.V1.BackupService.BackupServiceBase
{
    // A backup keeps a buffer of twice this size while it waits for its next turn.
    private const int PartBytes = 16 * 1024;
    private const int BytesPerTurn = 256 * 1024;

    private static readonly WriteOptions WithoutFlush = new(WriteFlags.BufferHint);

    /// <inheritdoc/>
    public override async Task TakeBackup(
        TakeBackupRequest request, IServerStreamWriter<TakeBackupResponse> responseStream, ServerCallContext context)
    {
        // The state is immutable: even a slow reader gets a consistent state, as of one log index.
        var snapshot = await reader.ReadInTurnAsync(context);
        var formatLevel = BackupFormat.Choose(snapshot, request.MaxVersion);
        var read = largeReads.Begin(context.GetHttpContext())!;
        var cancellationToken = context.CancellationToken;
        var description = CreateDescription(snapshot);
        description.Omissions.AddRange(BackupFormat.ListOmissions(snapshot, formatLevel));
        await read.SendAsync(responseStream, new TakeBackupResponse { Description = description }, cancellationToken);
        await read.TakeTurnAsync(cancellationToken);
        var bufferedBytes = 0;
        foreach (var part in SnapshotCodec.Encode(snapshot, formatLevel, PartBytes).SelectMany(SplitLongPart))
        {
            bufferedBytes += part.Length;
            var endsTurn = bufferedBytes >= BytesPerTurn;
            responseStream.WriteOptions = endsTurn ? null : WithoutFlush;
            var write = responseStream.WriteAsync(
                new TakeBackupResponse { Data = UnsafeByteOperations.UnsafeWrap(part) }, cancellationToken);
            if (!endsTurn)
            {
                // Without a flush, a write does not wait for the reader.
                await write;
                continue;
            }

            await read.SendAsync(write, bufferedBytes);
            await read.TakeTurnAsync(cancellationToken);
            bufferedBytes = 0;
        }
    }

    // A long line makes a long part, which clients might not accept as one message.
    private static IEnumerable<ReadOnlyMemory<byte>> SplitLongPart(ReadOnlyMemory<byte> part)
    {
        for (var start = 0; start < part.Length; start += BytesPerTurn)
        {
            yield return part[start..Math.Min(part.Length, start + BytesPerTurn)];
        }
    }

    private static BackupDescription CreateDescription(PlacementSnapshot snapshot) => new()
    {
        ClusterNumber = snapshot.Identity?.Number ?? 0,
        ClusterUid = snapshot.Identity?.Uid ?? "",
        Revision = snapshot.Revision,
        AppliedIndex = snapshot.AppliedIndex,
        ClockUnixMs = snapshot.ClockUnixMs,
    };
}
