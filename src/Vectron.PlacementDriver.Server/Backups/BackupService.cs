using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Cluster;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Takes and restores backups. A backup is a snapshot of the state in its on-disk format. This file streams a backup to
/// the caller, and BackupService.Restore.cs has the calls of a restore.
/// </summary>
internal sealed partial class BackupService(
    ReplicationCalls calls, RestoreLevelRaiser levelRaiser, ILogger<BackupService> logger)
    : Protocol.Admin.V1.BackupService.BackupServiceBase
{
    private const int PartBytes = 256 * 1024;

    /// <inheritdoc/>
    public override async Task TakeBackup(
        TakeBackupRequest request, IServerStreamWriter<TakeBackupResponse> responseStream, ServerCallContext context)
    {
        // The state is immutable: even a slow reader gets a consistent state, as of one log index.
        var snapshot = await calls.ReadAsync(context);
        var cancellationToken = context.CancellationToken;

        // MaxVersion is the newest format (a feature level) that the caller can read. If it is unset, level 1 is used.
        var formatLevel = (int)Math.Clamp(request.MaxVersion, 1, int.MaxValue);
        var description = CreateDescription(snapshot, formatLevel);
        if (description.Omissions.Count > 0)
        {
            // An omission is data that the requested format cannot hold. The node logs the omissions, because an older
            // command line does not show them.
            LogOmissions(logger, formatLevel, string.Join(", ", description.Omissions));
        }

        await responseStream.WriteAsync(new TakeBackupResponse { Description = description }, cancellationToken);

        // The codec writes synchronously, so it fills a pipe from another thread. It pauses while the pipe is full.
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 4 * PartBytes, resumeWriterThreshold: 2 * PartBytes));
        var writeTask = Task.Run(() => WriteSnapshotAsync(snapshot, formatLevel, pipe.Writer), CancellationToken.None);
        try
        {
            await SendPartsAsync(pipe.Reader, responseStream, cancellationToken);
        }
        finally
        {
            // Complete the reader first, or a paused writer would never finish.
            await pipe.Reader.CompleteAsync();
            await writeTask;
        }
    }

    private static async Task WriteSnapshotAsync(PlacementSnapshot snapshot, int formatLevel, PipeWriter writer)
    {
        Exception? failure = null;
        try
        {
            SnapshotCodec.Write(snapshot, writer.AsStream(leaveOpen: true), formatLevel);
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

    [LoggerMessage(3509, LogLevel.Warning, "A backup was taken in the older format {Format}, which drops {Omissions}")]
    private static partial void LogOmissions(ILogger logger, int format, string omissions);

    private static BackupDescription CreateDescription(PlacementSnapshot snapshot, int formatLevel) => new()
    {
        Omissions = { BackupOmissions.Describe(snapshot, formatLevel) },
        ClusterNumber = snapshot.Identity?.Number ?? 0,
        ClusterUid = snapshot.Identity?.Uid ?? "",
        Revision = snapshot.Revision,
        AppliedIndex = snapshot.AppliedIndex,
        ClockUnixMs = snapshot.ClockUnixMs,
    };
}
