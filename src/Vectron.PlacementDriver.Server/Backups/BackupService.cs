using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Streams a backup: a snapshot of the state in its on-disk format.</summary>
internal sealed partial class BackupService(ReplicationCalls calls, IReplicationHost replication) : Protocol.Admin.V1.BackupService.BackupServiceBase
{
    private const int PartBytes = 256 * 1024;

    /// <inheritdoc/>
    public override async Task TakeBackup(
        TakeBackupRequest request, IServerStreamWriter<TakeBackupResponse> responseStream, ServerCallContext context)
    {
        // The state is immutable: even a slow reader gets a consistent state, as of one log index.
        var snapshot = await calls.ReadAsync(context);
        var cancellationToken = context.CancellationToken;
        await responseStream.WriteAsync(new TakeBackupResponse { Description = CreateDescription(snapshot) }, cancellationToken);

        // Limit how much data the pipe buffers. If the reader is slow, the writer pauses.
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 4 * PartBytes, resumeWriterThreshold: 2 * PartBytes));
        var writeTask = Task.Run(() => WriteSnapshotAsync(snapshot, (int)Math.Clamp(request.MaxVersion, 1, int.MaxValue), pipe.Writer), CancellationToken.None);
        try
        {
            await SendPartsAsync(pipe.Reader, responseStream, cancellationToken);
        }
        finally
        {
            await pipe.Reader.CompleteAsync();
            await writeTask;
        }
    }

    private static async Task WriteSnapshotAsync(PlacementSnapshot snapshot, int maxFeatureLevel, PipeWriter writer)
    {
        Exception? failure = null;
        try
        {
            SnapshotCodec.Write(snapshot, writer.AsStream(leaveOpen: true), maxFeatureLevel);
        }
#pragma warning disable CA1031 // Every exception is passed to the reader, which ends the call with it.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            failure = exception;
        }

        await writer.CompleteAsync(failure);
    }

    private static async Task SendPartsAsync(
        PipeReader reader, IServerStreamWriter<TakeBackupResponse> output, CancellationToken cancellationToken)
    {
        while (true)
        {
            var readResult = await reader.ReadAtLeastAsync(PartBytes, cancellationToken);
            foreach (var memory in readResult.Buffer)
            {
                await output.WriteAsync(
                    new TakeBackupResponse { Data = UnsafeByteOperations.UnsafeWrap(memory) }, cancellationToken);
            }

            reader.AdvanceTo(readResult.Buffer.End);
            if (readResult.IsCompleted)
            {
                return;
            }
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
