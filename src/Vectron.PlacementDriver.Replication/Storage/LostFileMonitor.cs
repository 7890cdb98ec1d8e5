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

    // The wait between noticing a loss and restoring the files. It lets someone who is deleting the whole directory
    // finish, because new files would make that deletion fail.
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
            // A stop only cuts the delay short, so that the last check still runs.
            await Task.Delay(delay, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (FindLostFile() is null)
            {
                delay = CheckInterval;
                continue;
            }

            await Task.Delay(SettleTime, time, CancellationToken.None);
            if (directory.IsDiscarded)
            {
                // The node is stopping and its identity file is gone, as when an operator starts over.
                StorageLog.DirectoryDiscarded(logger, directory.Path);
                return;
            }

            var hasAllFiles = await RestoreIfLostAsync(isTrusted(), addNotice);
            delay = hasAllFiles ? CheckInterval : RetryInterval;
        }
    }

    /// <summary>Restores lost files if the node is trusted. Returns whether all files exist afterwards.</summary>
    public async Task<bool> RestoreIfLostAsync(bool isTrusted, Action<string>? addNotice)
    {
        if (FindLostFile() is not { } path)
        {
            return true;
        }

        var loss = $"a file in data directory {directory.Path} was deleted or emptied while node {directory.Identity.NodeId} was running";
        var restoreError = await RestoreOrGetErrorAsync(isTrusted);
        if (restoreError is not null)
        {
            StorageLog.FilesNotRestored(logger, path, restoreError);
            addNotice?.Invoke(
                $"{loss}, so the node cannot start again: run 'vectron-pd backup FILE' now, before any node stops");
            return false;
        }

        StorageLog.FilesRestored(logger, path);
        addNotice?.Invoke(
            $"{loss}; the node wrote it again from memory, but a crash at that moment would have lost it: " +
            "stop the job that changes this directory");
        return true;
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

    private async Task<string?> RestoreOrGetErrorAsync(bool isTrusted)
    {
        if (!isTrusted)
        {
            return "this node no longer takes part in the cluster";
        }

        try
        {
            directory.RestoreFoldersAndLock();
            await log.RestoreLostFilesAsync();
            await members.RestoreLostFileAsync();

            // The directory's own files come last, because the identity file is among them. Otherwise a crash could
            // leave this member's identity without its log.
            directory.RestoreLostFiles();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DataDirectoryException)
        {
            return e.Message;
        }
    }
}
