using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Keeps the members' latest reports, so that the page, the metrics and writes need not wait for the members. It asks
/// them every two seconds.
/// </summary>
internal sealed class MemberMonitor(
    IReplicationHost replication, ClientCertificateTracker certificates, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource firstSurvey = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock sync = new();
    private long lastStartedSurvey;
    private long lastRecordedSurvey;
    private volatile bool hasSurveyedWhileServing;

    /// <summary>The latest reports; may be empty until <see cref="FirstSurvey"/> has completed.</summary>
    public ImmutableArray<MemberReport> Reports { get; private set; } = [];

    /// <summary>Completes when the members have been asked once.</summary>
    public Task FirstSurvey => firstSurvey.Task;

    /// <summary>
    /// Returns reports on which a decision can rest. While a node starts, its <see cref="Reports"/> lack the members to
    /// which it had no connection yet. This method then waits until the node serves, and asks the members again.
    /// </summary>
    public async ValueTask<ImmutableArray<MemberReport>> GetCompleteReportsAsync(
        DateTime deadline, CancellationToken cancellationToken)
    {
        if (hasSurveyedWhileServing)
        {
            return Reports;
        }

        _ = await replication.ReadAsync(deadline, cancellationToken);
        await RefreshAsync(cancellationToken);
        return Reports;
    }

    /// <summary>
    /// Asks all members now, and updates <see cref="Reports"/>. So the node never decides on older reports than it has
    /// shown to a caller.
    /// </summary>
    public async Task<ImmutableArray<MemberReport>> SurveyAsync(CancellationToken cancellationToken)
    {
        var survey = Interlocked.Increment(ref lastStartedSurvey);
        var isServing = replication.Status.WaitingFor.Length == 0;
        var reports = await replication.DescribeMembersAsync(cancellationToken);
        lock (sync)
        {
            // A survey that waits for a silent member can end after a later one.
            if (survey > lastRecordedSurvey)
            {
                lastRecordedSurvey = survey;
                Reports = reports;
                hasSurveyedWhileServing |= isServing;
            }
        }

        return reports;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            using var timer = new PeriodicTimer(Period, time);
            do
            {
                await RefreshAsync(stoppingToken);
                firstSurvey.TrySetResult();
            }
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = await SurveyAsync(cancellationToken);
            certificates.WatchForRenewals(Reports.SelectMany(report => report.ClientCertificates));
        }
#pragma warning disable CA1031 // A failed survey must neither stop the node nor keep outdated reports in use.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            cancellationToken.ThrowIfCancellationRequested();
            lock (sync)
            {
                Reports = [.. Reports.Select(report => WithUnknownStatus(report, failure))];
            }
        }
    }

    private static MemberReport WithUnknownStatus(MemberReport report, Exception failure) =>
        new(report.NodeId, report.RaftAddress, report.Incarnation)
        {
            Problem = $"its status is unknown: {failure.Message}",
            ProblemKind = MemberProblem.Silent,
        };
}
