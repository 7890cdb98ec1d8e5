using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>Asks all members for their status every two seconds, so that the page and the metrics need not wait for them.</summary>
internal sealed class MemberMonitor(
    IReplicationHost replication, ClientCertificateTracker certificates, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource firstSurvey = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool hasSurveyedWhileServing;

    /// <summary>The latest reports; empty until <see cref="FirstSurvey"/> has completed.</summary>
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
        return await SurveyAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            using var timer = new PeriodicTimer(Period, time);
            do
            {
                var isServing = replication.Status.WaitingFor.Length == 0;
                Reports = await SurveyAsync(stoppingToken);
                hasSurveyedWhileServing |= isServing;
                certificates.WatchForRenewals(Reports.SelectMany(report => report.ClientCertificates));
                firstSurvey.TrySetResult();
            }
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }

    private async Task<ImmutableArray<MemberReport>> SurveyAsync(CancellationToken stoppingToken)
    {
        try
        {
            return await replication.DescribeMembersAsync(stoppingToken);
        }
#pragma warning disable CA1031 // A failed survey must neither stop the node nor keep outdated reports in use.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            stoppingToken.ThrowIfCancellationRequested();
            return [.. Reports.Select(report => WithUnknownStatus(report, failure))];
        }
    }

    private static MemberReport WithUnknownStatus(MemberReport report, Exception failure) =>
        new(report.NodeId, report.RaftAddress, report.Incarnation)
        {
            Problem = $"its status is unknown: {failure.Message}",
            ProblemKind = MemberProblem.Silent,
        };
}
