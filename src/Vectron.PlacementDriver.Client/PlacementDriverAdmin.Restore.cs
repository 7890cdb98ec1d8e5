using System.IO.Compression;
using System.Security.Cryptography;
using Google.Protobuf;
using Vectron.PlacementDriver.Client.Backups;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>Restores a backup into a new cluster.</content>
public sealed partial class PlacementDriverAdmin
{
    // Restore calls need a long timeout, because every node decodes the whole state before the restore finishes.
    private static readonly TimeSpan DefaultRestoreTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan MaxAbandonTimeout = TimeSpan.FromSeconds(5);

    // A backup is read and compressed in blocks, so that memory use stays bounded for any file size.
    private const int RestoreBlockBytes = 4 * 1024 * 1024;

    /// <summary>
    /// Checks whether a backup could be restored into this cluster, and returns the cluster's id. The call changes
    /// nothing.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<BeginRestoreResponse>> CanRestoreAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        BeginRestoreAsync(new BeginRestoreRequest { DryRun = true }, call, cancellationToken);

    /// <summary>
    /// Checks whether a backup of a given version could be restored. The check fails if the cluster's software is too
    /// old to support that version.
    /// </summary>
    /// <param name="version">The version in the backup's first line.</param>
    /// <param name="call">Options of the call.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<BeginRestoreResponse>> CanRestoreAsync(
        int version, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        BeginRestoreAsync(new BeginRestoreRequest { DryRun = true, Version = (uint)version }, call, cancellationToken);

    /// <summary>
    /// Checks whether a backup of a given size and version could be restored. The check also fails if a node has too
    /// little memory for it.
    /// </summary>
    /// <param name="size">What the backup holds.</param>
    /// <param name="version">The version in the backup's first line.</param>
    /// <param name="call">Options of the call.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<BeginRestoreResponse>> CanRestoreAsync(
        StateSize size,
        int version,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) => BeginRestoreAsync(
            new BeginRestoreRequest { DryRun = true, Version = (uint)version, Size = size }, call, cancellationToken);

    /// <summary>
    /// Restores a backup into a new, unused cluster. The backup is uploaded in parts. If the upload of a part fails, it
    /// is retried on any available node, so the restore survives node failures. If the restore fails or is cancelled,
    /// the cluster is asked to discard the uploaded parts.
    /// </summary>
    /// <param name="backup">The file written by <see cref="TakeBackupAsync"/>; read to its end.</param>
    /// <param name="reason">Recorded in the history; may be empty.</param>
    /// <param name="progress">Receives the number of bytes uploaded so far, before compression. May be null.</param>
    /// <param name="cancellationToken">Cancels the restore.</param>
    /// <returns>A description of the restored cluster, which stays frozen until an operator unfreezes it.</returns>
    /// <exception cref="PlacementDriverException">The cluster refused, or no node answered in time.</exception>
    /// <exception cref="IOException"><paramref name="backup"/> cannot be read.</exception>
    public Task<FinishRestoreResponse> RestoreBackupAsync(
        Stream backup,
        string reason = "",
        IProgress<long>? progress = null,
        CancellationToken cancellationToken = default) =>
        RestoreBackupAsync(backup, callTimeout: null, reason, progress, cancellationToken);

    /// <summary>Restores a backup like the other overload, with a time limit of your own for each call.</summary>
    /// <param name="backup">The file written by <see cref="TakeBackupAsync"/>; read to its end.</param>
    /// <param name="callTimeout">The limit for each call of the restore, retries included; null for 10 minutes.</param>
    /// <param name="reason">Recorded in the history; may be empty.</param>
    /// <param name="progress">Receives the number of bytes uploaded so far, before compression. May be null.</param>
    /// <param name="cancellationToken">Cancels the restore.</param>
    /// <returns>A description of the restored cluster, which stays frozen until an operator unfreezes it.</returns>
    /// <exception cref="PlacementDriverException">The cluster refused, or no node answered in time.</exception>
    /// <exception cref="IOException"><paramref name="backup"/> cannot be read.</exception>
    public async Task<FinishRestoreResponse> RestoreBackupAsync(
        Stream backup,
        TimeSpan? callTimeout,
        string reason,
        IProgress<long>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(backup);
        var timeout = callTimeout ?? DefaultRestoreTimeout;
        var call = new PlacementCallOptions { Timeout = timeout };
        var block = await ReadBlockAsync(backup, cancellationToken).ConfigureAwait(false);
        var begin = new BeginRestoreRequest { Reason = reason, Version = BackupHeader.ReadVersion(block.Span) };
        var answer = await BeginRestoreAsync(begin, call, cancellationToken).ConfigureAwait(false);
        var restore = answer.Value;
        try
        {
            var finish = await UploadAsync(restore, block, backup, progress, call, cancellationToken)
                .ConfigureAwait(false);
            return (await FinishRestoreAsync(finish, call, cancellationToken).ConfigureAwait(false)).Value;
        }
        catch
        {
            var abandonTimeout = timeout < MaxAbandonTimeout ? timeout : MaxAbandonTimeout;
            await AbandonRestoreAsync(restore.RestoreId, abandonTimeout).ConfigureAwait(false);
            throw;
        }
    }

    private static async Task<Memory<byte>> ReadBlockAsync(Stream backup, CancellationToken cancellationToken)
    {
        var buffer = new byte[RestoreBlockBytes];
        var length = await backup.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken)
            .ConfigureAwait(false);
        return buffer.AsMemory(0, length);
    }

    private async Task<FinishRestoreRequest> UploadAsync(
        BeginRestoreResponse restore,
        Memory<byte> block,
        Stream rest,
        IProgress<long>? progress,
        PlacementCallOptions call,
        CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var compressed = new MemoryStream();
        using var gzip = new GZipStream(compressed, CompressionLevel.Optimal, leaveOpen: true);
        var (parts, sentBytes) = (0, 0L);
        while (!block.IsEmpty)
        {
            await gzip.WriteAsync(block, cancellationToken).ConfigureAwait(false);
            sentBytes += block.Length;
            block = await ReadBlockAsync(rest, cancellationToken).ConfigureAwait(false);
            if (block.IsEmpty)
            {
                // This writes the remaining bytes and the trailer.
                gzip.Close();
            }

            foreach (var part in compressed.ToArray().Chunk(restore.MostPartBytes))
            {
                hash.AppendData(part);
                await AddRestorePartAsync(restore.RestoreId, parts++, part, call, cancellationToken)
                    .ConfigureAwait(false);
            }

            compressed.SetLength(0);
            progress?.Report(sentBytes);
        }

        var sha256 = Convert.ToHexStringLower(hash.GetCurrentHash());
        return new FinishRestoreRequest { RestoreId = restore.RestoreId, Parts = parts, Sha256 = sha256 };
    }

    private Task<PlacementAnswer<BeginRestoreResponse>> BeginRestoreAsync(
        BeginRestoreRequest request, PlacementCallOptions? call, CancellationToken cancellationToken) =>
        runner.RunAsync(
            nameof(BackupService.BackupServiceClient.BeginRestore),
            CallKind.Write,
            static (node, message, options) => node.Backups.BeginRestoreAsync(message, options),
            request,
            call,
            cancellationToken);

    // Uploading a part is idempotent, so the call uses CallKind.Report, which can always be retried.
    private Task<PlacementAnswer<AddRestorePartResponse>> AddRestorePartAsync(
        ulong restoreId, int number, byte[] part, PlacementCallOptions call, CancellationToken cancellationToken) =>
        runner.RunAsync(
            nameof(BackupService.BackupServiceClient.AddRestorePart),
            CallKind.Report,
            static (node, message, options) => node.Backups.AddRestorePartAsync(message, options),
            new AddRestorePartRequest { RestoreId = restoreId, Number = number, Data = ByteString.CopyFrom(part) },
            call,
            cancellationToken);

    private Task<PlacementAnswer<FinishRestoreResponse>> FinishRestoreAsync(
        FinishRestoreRequest request, PlacementCallOptions call, CancellationToken cancellationToken) =>
        runner.RunAsync(
            nameof(BackupService.BackupServiceClient.FinishRestore),
            CallKind.Write,
            static (node, message, options) => node.Backups.FinishRestoreAsync(message, options),
            request,
            call,
            cancellationToken);

    private async Task AbandonRestoreAsync(ulong restoreId, TimeSpan timeout)
    {
        try
        {
            await runner.RunAsync(
                nameof(BackupService.BackupServiceClient.AbandonRestore),
                CallKind.Write,
                static (node, message, options) => node.Backups.AbandonRestoreAsync(message, options),
                new AbandonRestoreRequest { RestoreId = restoreId, Reason = "its sender gave up" },
                new PlacementCallOptions { Timeout = timeout },
                CancellationToken.None).ConfigureAwait(false);
        }
        catch (PlacementDriverException)
        {
            // The caller must see the original error. The driver eventually abandons the restore by itself.
        }
    }
}
