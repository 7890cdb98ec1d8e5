using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// The status of the members, shared by all browsers. The status is refreshed every two seconds while a browser has the
/// page open.
/// </summary>
internal sealed class MemberMonitor(IReplicationHost replication, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly Lock sync = new();
    private Task<ImmutableArray<MemberReport>> latestSurvey = Task.FromResult(ImmutableArray<MemberReport>.Empty);
    private ImmutableArray<MemberReport> lastReports = [];
    private long lastSurveyAt;

    /// <summary>
    /// Returns the last known reports. Only the first call waits for the members to answer. After that, the reports are
    /// refreshed in the background.
    /// </summary>
    public async ValueTask<ImmutableArray<MemberReport>> GetAsync(CancellationToken cancellationToken)
    {
        Task<ImmutableArray<MemberReport>> survey;
        lock (sync)
        {
            if (latestSurvey.IsCompleted && (lastSurveyAt == 0 || time.GetElapsedTime(lastSurveyAt) >= Period))
            {
                lastReports = latestSurvey.IsCompletedSuccessfully ? latestSurvey.GetAwaiter().GetResult() : lastReports;
                lastSurveyAt = time.GetTimestamp();
                latestSurvey = replication.DescribeMembersAsync(CancellationToken.None);
            }

            survey = latestSurvey;
        }

        return survey.IsCompleted || lastReports.IsEmpty ? await survey.WaitAsync(cancellationToken) : lastReports;
    }
}
