using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Notices files that were deleted, moved or emptied under the running node, and writes them again from memory. Writes
/// to an open file that was deleted still succeed, so the loss would otherwise show only at the next start.
/// </summary>
/// <param name="directory">The data directory.</param>
/// <param name="log">The log, with its snapshot.</param>
/// <param name="members">The member list.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where to log.</param>
internal sealed class LostFileMonitor(DataDirectory directory, INodeLog log, MemberListStore members, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // A failed restore is retried rarely, because each attempt writes a whole snapshot and no entry is applied
    // meanwhile.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(15);

    // The wait between noticing a loss and restoring the files, in case someone is deleting the whole directory. New
    // files would make that deletion fail. Also, IsDiscarded is true only after the identity file is deleted.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(250);

    /// <summary>Checks periodically, and once more when the node stops.</summary>
    /// <param name="isTrusted">Whether this node still takes part in the cluster. If not, its files are not written again.</param>
    /// <param name="addNotice">Shows a problem in <c>doctor</c>; may be null.</param>
    /// <param name="stoppingToken">Cancelled when the node stops.</param>
    public async Task RunAsync(Func<bool> isTrusted, Action<string>? addNotice, CancellationToken stoppingToken)
    {
        var delay = CheckInterval;
        while (!stoppingToken.IsCancellationRequested)
        {
            await Task.Delay(delay, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = CheckInterval;
            if (FindLostFile() is not null)
            {
                await Task.Delay(SettleTime, time, CancellationToken.None);
                if (directory.IsDiscarded)
                {
                    StorageLog.DirectoryDiscarded(logger, directory.Path);
                    return;
                }

                delay = await CheckAsync(isTrusted(), addNotice) ? CheckInterval : RetryInterval;
            }
        }
    }

    /// <summary>Checks the files once. Returns false if one is still lost.</summary>
    public async Task<bool> CheckAsync(bool isTrusted, Action<string>? addNotice)
    {
        if (FindLostFile() is not { } path)
        {
            return true;
        }

        var loss = $"a file in data directory {directory.Path} was deleted or emptied while node {directory.Identity.NodeId} was running";
        var restoreError = isTrusted ? await RestoreAsync() : "this node no longer takes part in the cluster";
        if (restoreError is null)
        {
            StorageLog.FilesRestored(logger, path);
            addNotice?.Invoke($"{loss}; the node wrote it again from memory, but a crash at that moment would have lost it: stop the job that changes this directory");
        }
        else
        {
            StorageLog.FilesNotRestored(logger, path, restoreError);
            addNotice?.Invoke($"{loss}, so the node cannot start again: run 'vectron-pd backup FILE' now, before any node stops");
        }

        return restoreError is null;
    }

    private string? FindLostFile()
    {
        try
        {
            return log.FindLostFile() ?? members.FindLostFile() ?? directory.FindLostFile();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A folder may be in the middle of being deleted. The next check finds that.
            return null;
        }
    }

    // Restores the files. Returns null on success, or else the error message. The identity file is written last.
    // Otherwise a crash could leave a directory that has this member's identity but not its log.
    private async Task<string?> RestoreAsync()
    {
        try
        {
            directory.RestoreFoldersAndLock();
            await log.RestoreLostFilesAsync();
            await members.RestoreLostFileAsync();
            directory.RestoreLostFiles();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DataDirectoryException)
        {
            return e.Message;
        }
    }
}
