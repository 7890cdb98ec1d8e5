namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>Detects lost files, notices when DotNext's log has failed, and flushes the log.</summary>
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
            // LostFileMonitor logs this text as the reason, next to the path of the lost file.
            throw new IOException("the log still has the format of feature level 1");
        }

        return Task.CompletedTask;
    }

    // Completes the Failed task when a flush or the state machine fails. Such a failure makes the wait for the next
    // applied entry throw, so this method repeats that wait forever.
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

    private async ValueTask FlushToDiskAsync(CancellationToken cancellationToken)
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
}
