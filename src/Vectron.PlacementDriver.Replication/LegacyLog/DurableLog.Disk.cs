namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// Detects lost files, flushes the log, and protects it against a power failure while entries are being replaced. That
/// protection uses the seal (<see cref="LogSeal"/>), a separate file that records where the log ends.
/// </summary>
internal sealed partial class DurableLog
{
    // Set by FindLostFile. A new log has no entry files, so they count as lost only after they have been seen.
    private bool hasSeenEntryFiles;

    /// <inheritdoc/>
    public string? FindLostFile()
    {
        if (LogFiles.HasEntries(location))
        {
            hasSeenEntryFiles = true;
        }
        else if (hasSeenEntryFiles)
        {
            // The entry files are gone, so the log's whole folder is reported.
            return location;
        }

        string[] requiredFiles =
        [
            Path.Combine(location, LogFiles.CheckpointFileName),
            Path.Combine(location, LogFiles.NodeStateFileName),
            sealPath,
        ];
        var lostFile = Array.Find(requiredFiles, file => !File.Exists(file));
        return lostFile ?? findLostSnapshot();
    }

    /// <summary>Throws if a file is lost, because this log format cannot write its files again.</summary>
    public Task RestoreLostFilesAsync()
    {
        if (FindLostFile() is not null)
        {
            throw new IOException("the log still has the format of feature level 1");
        }

        return Task.CompletedTask;
    }

    // Each pass waits for the next applied entry. That wait throws as soon as a flush or the state machine has failed.
    private async Task MonitorFailuresAsync()
    {
        try
        {
            while (true)
            {
                await WaitForApplyAsync(CancellationToken.None);
            }
        }
#pragma warning disable CA1031 // Any failure must stop the node.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _ = failed.TrySetResult(e);
        }
    }

    private async ValueTask WaitForDiskAsync(CancellationToken cancellationToken)
    {
        await diskWaitLock.WaitAsync(cancellationToken);
        try
        {
            Disk.BeginWrite();
            if (beforeFlush is not null)
            {
                await beforeFlush(cancellationToken);
            }

            await FlushAsync(cancellationToken);
        }
        finally
        {
            Disk.EndWrite();
            _ = diskWaitLock.Release();
        }
    }

    // DotNext writes the new entries first and the new end of the log afterwards. After a power failure in between,
    // leftover old entries would follow the new ones. So this method first records on disk where the replacement
    // begins, which lets a restart discard the entries from there on.
    private async ValueTask BeginReplacementIfNeededAsync(long startIndex, CancellationToken cancellationToken)
    {
        var replacesEntries = startIndex <= LastEntryIndex;
        if (replacesEntries)
        {
            // The seal will state that the kept entries are on disk.
            await WaitForDiskAsync(cancellationToken);

            // A leader may send committed entries again, but they are never replaced.
            var lastKeptIndex = Math.Max(startIndex - 1, LastCommittedEntryIndex);
            seal.BeginReplacement(lastKeptIndex);
        }
    }

    // Until a replacement is finished, a restart would discard the appended entries, so they must not be acknowledged.
    private async ValueTask FinishOpenReplacementAsync(CancellationToken cancellationToken)
    {
        if (seal.Current.IsReplacing)
        {
            await WaitForDiskAsync(cancellationToken);
            seal.EndReplacement(LastEntryIndex);
        }
    }
}
