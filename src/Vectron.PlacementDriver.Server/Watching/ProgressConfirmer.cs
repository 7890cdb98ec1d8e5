using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Confirms that this node's state contains every write that any node has acknowledged.</summary>
internal sealed class ProgressConfirmer(IReplicationHost replication, TimeProvider time, TimeSpan interval)
{
    /// <summary>Waits for the interval, then performs a linearizable read. Concurrent callers share one read.</summary>
    /// <returns>How long the read took; null when it failed because there is no leader or no majority.</returns>
    public async Task<TimeSpan?> WaitThenConfirmAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(interval, time, cancellationToken);
        var startTimestamp = time.GetTimestamp();
        try
        {
            // A read without a deadline notices a cancellation late, but a watch must end on time.
            var read = replication.ReadAsync(deadline: DateTime.MaxValue, cancellationToken).AsTask();
            _ = await read.WaitAsync(cancellationToken);
            return time.GetElapsedTime(startTimestamp);
        }
        catch (ReplicationException)
        {
            return null;
        }
    }
}
