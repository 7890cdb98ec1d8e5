using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Caches the status of the cluster's nodes for all browsers. The status is refreshed every two seconds while a browser
/// has the page open.
/// </summary>
internal sealed class MemberMonitor(IReplicationHost replication, TimeProvider time)
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    private readonly Lock sync = new();
    private Task<ImmutableArray<MemberReport>> latestRefresh = Task.FromResult(ImmutableArray<MemberReport>.Empty);
    private ImmutableArray<MemberReport> lastReports = [];
    private long lastRefreshTimestamp;

    /// <summary>
    /// Returns the last known reports. Only the first call waits for the members to respond. After that, the reports are
    /// refreshed in the background.
    /// </summary>
    public async ValueTask<ImmutableArray<MemberReport>> GetReportsAsync(CancellationToken cancellationToken)
    {
        Task<ImmutableArray<MemberReport>> refresh;
        lock (sync)
        {
            if (latestRefresh.IsCompleted && (lastRefreshTimestamp == 0 || time.GetElapsedTime(lastRefreshTimestamp) >= RefreshInterval))
            {
                lastReports = latestRefresh.IsCompletedSuccessfully ? latestRefresh.GetAwaiter().GetResult() : lastReports;
                lastRefreshTimestamp = time.GetTimestamp();
                latestRefresh = replication.DescribeMembersAsync(CancellationToken.None);
            }

            refresh = latestRefresh;
        }

        return refresh.IsCompleted || lastReports.IsEmpty ? await refresh.WaitAsync(cancellationToken) : lastReports;
    }
}
