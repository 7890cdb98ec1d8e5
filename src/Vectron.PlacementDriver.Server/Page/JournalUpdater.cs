using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Health;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Adds the cluster's latest events to the <see cref="Journal"/> once a second. A cheap reference comparison shows
/// whether the state has changed.
/// </summary>
internal sealed class JournalUpdater(
    Journal journal, IReplicationHost replication, MemberMonitor members, TimeProvider time,
    ILogger<JournalUpdater> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var state = replication.Current;
        var status = replication.Status;
        var reports = members.Reports;
        var guard = new FailureGuard("Updating the page's events", time, logger);
        guard.Run(() => journal.SeedFromHistory(state));
        try
        {
            using var timer = new PeriodicTimer(Period, time);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                var newState = replication.Current;
                var newStatus = replication.Status;
                var newReports = members.Reports;

                // These events get the node's current time, not the time in the state. They often happen while there is
                // no leader, and the state's clock stands still then.
                guard.Run(() => journal.RecordReachability(reports, newReports, replication.NowUnixMs));
                guard.Run(() => journal.RecordRoleChange(status, newStatus, replication.NowUnixMs));
                if (!ReferenceEquals(state, newState))
                {
                    guard.Run(() => journal.RecordStateChanges(state, newState));
                }

                state = newState;
                status = newStatus;
                reports = newReports;
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }
}
