using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Backups;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>Restores a backup into a new cluster.</content>
public sealed partial class PlacementDriverAdmin
{
    // Restore calls need a long timeout, because every node decodes the whole state before the restore finishes.
    private static readonly PlacementCallOptions LongTimeoutOptions = new() { Timeout = TimeSpan.FromMinutes(10) };

    // Enough bytes to read the version at the start of a backup.
    private const int VersionPrefixBytes = 64;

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
    public async Task<PlacementAnswer<BeginRestoreResponse>> CanRestoreAsync(
        int version, PlacementCallOptions? call = null, CancellationToken cancellationToken = default)
    {
        var request = new BeginRestoreRequest { DryRun = true, Version = (uint)version };
        var response = await BeginRestoreAsync(request, call, cancellationToken).ConfigureAwait(false);

        // A backup's version is its feature level, and every release supports level 1.
        if (version <= 1)
        {
            return response;
        }

        // Nodes of the first release ignore the version, and would refuse the backup only after the whole upload.
        if (await RunsFirstReleaseAsync(call, cancellationToken).ConfigureAwait(false))
        {
            var reason = string.Create(
                CultureInfo.InvariantCulture,
                $"the backup was made at feature level {version}, but this cluster runs the first release, which supports only level 1: " +
                $"run a newer version on every node, or restore a backup taken with the first release of vectron-pd");
            throw new PlacementDriverException(reason, StatusCode.FailedPrecondition, reason) { Node = response.Node };
        }

        return response;
    }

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
    public async Task<FinishRestoreResponse> RestoreBackupAsync(
        Stream backup, string reason = "", IProgress<long>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(backup);
        var firstBytes = await ReadFirstBytesAsync(backup, cancellationToken).ConfigureAwait(false);
        var begin = new BeginRestoreRequest { Reason = reason, Version = BackupHeader.ReadVersion(firstBytes) };
        var answer = await BeginRestoreAsync(begin, LongTimeoutOptions, cancellationToken).ConfigureAwait(false);
        var restore = answer.Value;
        try
        {
            var parts = new CompressingPartReader(firstBytes, backup, maxPartBytes: restore.MostPartBytes);
            await using (parts.ConfigureAwait(false))
            {
                await UploadPartsAsync(restore.RestoreId, parts, progress, cancellationToken).ConfigureAwait(false);
                var finish = new FinishRestoreRequest
                {
                    RestoreId = restore.RestoreId,
                    Parts = parts.PartCount,
                    Sha256 = parts.GetSha256(),
                };
                var finishAnswer = await FinishRestoreAsync(finish, cancellationToken).ConfigureAwait(false);
                return finishAnswer.Value;
            }
        }
        catch
        {
            await AbandonRestoreAsync(restore.RestoreId).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<bool> RunsFirstReleaseAsync(PlacementCallOptions? call, CancellationToken cancellationToken)
    {
        var status = await GetClusterStatusAsync(call, cancellationToken).ConfigureAwait(false);

        // The first release does not report a feature level, so the field reads as 0.
        return status.Value.FeatureLevel == 0;
    }

    private static async Task<byte[]> ReadFirstBytesAsync(Stream backup, CancellationToken cancellationToken)
    {
        var buffer = new byte[VersionPrefixBytes];
        var length = await backup.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken)
            .ConfigureAwait(false);
        return buffer[..length];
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

    private async Task UploadPartsAsync(
        ulong restoreId, CompressingPartReader parts, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        while (await parts.ReadNextPartAsync(cancellationToken).ConfigureAwait(false) is { } part)
        {
            // Parts are numbered from 0, and PartCount already includes this part.
            var number = parts.PartCount - 1;
            var request = new AddRestorePartRequest { RestoreId = restoreId, Number = number, Data = part };
            await AddRestorePartAsync(request, cancellationToken).ConfigureAwait(false);
            progress?.Report(parts.UncompressedBytesRead);
        }
    }

    // Uploading a part is idempotent, so the call uses CallKind.Report, which can always be retried.
    private Task<PlacementAnswer<AddRestorePartResponse>> AddRestorePartAsync(
        AddRestorePartRequest request, CancellationToken cancellationToken) =>
        runner.RunAsync(
            nameof(BackupService.BackupServiceClient.AddRestorePart),
            CallKind.Report,
            static (node, message, options) => node.Backups.AddRestorePartAsync(message, options),
            request,
            LongTimeoutOptions,
            cancellationToken);

    private Task<PlacementAnswer<FinishRestoreResponse>> FinishRestoreAsync(
        FinishRestoreRequest request, CancellationToken cancellationToken) =>
        runner.RunAsync(
            nameof(BackupService.BackupServiceClient.FinishRestore),
            CallKind.Write,
            static (node, message, options) => node.Backups.FinishRestoreAsync(message, options),
            request,
            LongTimeoutOptions,
            cancellationToken);

    private async Task AbandonRestoreAsync(ulong restoreId)
    {
        try
        {
            await runner.RunAsync(
                nameof(BackupService.BackupServiceClient.AbandonRestore),
                CallKind.Write,
                static (node, message, options) => node.Backups.AbandonRestoreAsync(message, options),
                new AbandonRestoreRequest { RestoreId = restoreId, Reason = "its sender gave up" },
                new PlacementCallOptions { Timeout = TimeSpan.FromSeconds(5) },
                CancellationToken.None).ConfigureAwait(false);
        }
        catch (PlacementDriverException)
        {
            // The caller must see the original error. The driver eventually abandons the restore by itself.
        }
    }
}
