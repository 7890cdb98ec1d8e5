using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Adds the cluster's latest events to the <see cref="Journal"/> once a second. A cheap reference comparison shows
/// whether the state has changed.
/// </summary>
internal sealed class JournalUpdater(Journal journal, IReplicationHost replication, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (state, status) = (replication.Current, replication.Status);
        journal.SeedFromHistory(state);
        using var timer = new PeriodicTimer(Period, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                var (newState, newStatus) = (replication.Current, replication.Status);

                // The cluster clock is 0 until the first log entry is applied, so fall back to the local clock.
                journal.RecordChanges(status, newStatus, newState.ClockUnixMs > 0 ? newState.ClockUnixMs : time.GetUtcNow().ToUnixTimeMilliseconds());
                if (!ReferenceEquals(state, newState))
                {
                    journal.RecordChanges(state, newState);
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
