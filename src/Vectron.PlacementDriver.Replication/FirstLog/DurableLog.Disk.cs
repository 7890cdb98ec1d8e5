namespace Vectron.PlacementDriver.Replication.FirstLog;

/// <summary>How the log waits for the disk, and what has to be on it before entries are replaced.</summary>
internal sealed partial class DurableLog
{
    // The wait fails as soon as a flush or the state machine has failed.
    private async Task WatchAsync()
    {
        try
        {
            while (true)
            {
                await WaitForApplyAsync(CancellationToken.None);
            }
        }
#pragma warning disable CA1031 // Whatever it is, the node must end with it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            _ = failed.TrySetResult(e);
        }
    }

    private async ValueTask WaitForDiskAsync(CancellationToken cancellationToken)
    {
        await waitingForDisk.WaitAsync(cancellationToken);
        try
        {
            Disk.Begin();
            await flush(cancellationToken);
        }
        finally
        {
            Disk.End();
            _ = waitingForDisk.Release();
        }
    }

    // The library writes the new entries to disk first, and only then where the log ends. After a power failure in between, the
    // rest of the replaced entries would follow the new ones.
    private async ValueTask PrepareReplacementAsync(long startIndex, CancellationToken cancellationToken)
    {
        if (startIndex <= LastEntryIndex)
        {
            await WaitForDiskAsync(cancellationToken);
            seal.BeginReplacement(Math.Max(startIndex - 1, LastCommittedEntryIndex));
        }
    }

    // Ends a replacement, also one that was abandoned or that a power failure interrupted. Until then a restart cuts off what was
    // appended, so nothing may be acknowledged.
    private async ValueTask SettleAsync(CancellationToken cancellationToken)
    {
        if (seal.Current.IsReplacing)
        {
            await WaitForDiskAsync(cancellationToken);
            seal.EndReplacement(LastEntryIndex);
        }
    }
}
