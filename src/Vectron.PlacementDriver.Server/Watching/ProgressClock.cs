using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Confirms periodically that this node's state contains every write that any node has acknowledged.</summary>
internal sealed class ProgressClock(IReplicationHost replication, TimeProvider time, TimeSpan interval)
{
    /// <summary>Waits for the interval and then for a linearizable read, which concurrent callers share.</summary>
    /// <returns>How long the read took; null when it failed because there is no leader or no majority.</returns>
    public async Task<TimeSpan?> ConfirmAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(interval, time, cancellationToken);
        var began = time.GetTimestamp();
        try
        {
            _ = await replication.ReadAsync(DateTime.MaxValue, cancellationToken);
            return time.GetElapsedTime(began);
        }
        catch (ReplicationException)
        {
            return null;
        }
    }
}
