namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>Flushes the log, and protects it against a power failure while entries are being replaced.</summary>
internal sealed partial class DurableLog
{
    private bool hasStoredEntries;

    /// <inheritdoc/>
    public string? FindLostFile()
    {
        // A new log has no entry files. They count as lost only if an earlier call of this method has seen them.
        var hasEntries = LogFiles.HasEntries(location);
        hasStoredEntries |= hasEntries;
        string[] files = [Path.Combine(location, LogFiles.CheckpointFileName), Path.Combine(location, LogFiles.NodeStateFileName), sealPath];
        if (hasStoredEntries && !hasEntries)
        {
            return location;
        }

        return Array.Find(files, file => !File.Exists(file)) ?? findLostSnapshot();
    }

    /// <inheritdoc/>
    public Task RestoreLostFilesAsync() =>
        FindLostFile() is null ? Task.CompletedTask : throw new IOException("the log still has the format of feature level 1");

    // Detects failures: WaitForApplyAsync throws as soon as a flush or the state machine has failed.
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
            await flush(cancellationToken);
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
    private async ValueTask PrepareReplacementAsync(long startIndex, CancellationToken cancellationToken)
    {
        if (startIndex <= LastEntryIndex)
        {
            await WaitForDiskAsync(cancellationToken);
            seal.BeginReplacement(Math.Max(startIndex - 1, LastCommittedEntryIndex));
        }
    }

    // Until a replacement is finished, a restart would discard the appended entries, so they must not be acknowledged.
    // An append that may replace entries calls this twice. The first call finishes an earlier replacement that was
    // abandoned or interrupted by a power failure. The second call finishes the append's own replacement.
    private async ValueTask FinishReplacementAsync(CancellationToken cancellationToken)
    {
        if (seal.Current.IsReplacing)
        {
            await WaitForDiskAsync(cancellationToken);
            seal.EndReplacement(LastEntryIndex);
        }
    }
}
