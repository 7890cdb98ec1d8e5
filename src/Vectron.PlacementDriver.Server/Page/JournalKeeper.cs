using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Updates the journal once a second. An unchanged state costs one comparison of references.</summary>
internal sealed class JournalKeeper(Journal journal, IReplicationHost replication, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (state, status) = (replication.Current, replication.Status);
        journal.Begin(state);
        using var timer = new PeriodicTimer(Period, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                var (newState, newStatus) = (replication.Current, replication.Status);

                // The cluster has no clock before the first entry of its log.
                journal.Note(status, newStatus, newState.ClockUnixMs > 0 ? newState.ClockUnixMs : time.GetUtcNow().ToUnixTimeMilliseconds());
                if (!ReferenceEquals(state, newState))
                {
                    journal.Note(state, newState);
                }

                (state, status) = (newState, newStatus);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }
}
