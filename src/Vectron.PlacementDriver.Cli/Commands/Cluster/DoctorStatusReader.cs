using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>Reads the status with all findings for <c>doctor</c> and <c>debug</c>. It needs no leader.</summary>
internal sealed class DoctorStatusReader(Session session)
{
    /// <summary>Whether a failure means that no node answered, which has an exit code of its own.</summary>
    public bool IsUnreachable(Exception? failure) => failure is not null
        && CommandExtensions.Explain(failure, session.ParseResult) is { Code: ExitCode.Unreachable };

    /// <summary>Reads the status.</summary>
    public async Task<GetClusterStatusResponse> ReadAsync(CancellationToken cancellationToken) =>
        await CompleteAsync(await session.FetchLocalStatusAsync(cancellationToken), cancellationToken);

    /// <summary>Reads the status. If no node answers, the exception reports how each address fails.</summary>
    /// <param name="showsPath">Whether that report ends with the steps of a client's call.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<GetClusterStatusResponse> ReadOrReportAsync(
        bool showsPath, CancellationToken cancellationToken) =>
        await CompleteAsync(await ReadLocalOrReportAsync(showsPath, cancellationToken), cancellationToken);

    private async Task<GetClusterStatusResponse> ReadLocalOrReportAsync(
        bool showsPath, CancellationToken cancellationToken)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var read = session.FetchLocalStatusAsync(cancellationToken);
        var lateSurvey = SurveyIfSlowAsync(read, stopSource.Token);
        try
        {
            return await read;
        }
        catch (PlacementDriverException failure) when (IsUnreachable(failure))
        {
            // Addresses that hang may have used up the time before the client got to one that works.
            var survey = await lateSurvey;
            if (StatusRank.ChooseBest(survey.Answers.Select(answer => answer.Status)) is { } status)
            {
                return status;
            }

            var health = new ClusterHealth { NodeFindings = { survey.DescribeOutage() } };
            var report = DoctorReport.Of(health, isVerbose: false);
            if (showsPath)
            {
                report = report with { ProbedWorkers = 0, Path = CallPath.WithoutAnswer(survey) };
            }

            throw new FailureWithReportException(report, failure);
        }
        finally
        {
            await stopSource.CancelAsync();
        }
    }

    // The survey begins early enough to end within the read's time limit.
    private async Task<AddressSurvey> SurveyIfSlowAsync(Task read, CancellationToken cancellationToken)
    {
        var headStart = session.Timeout - new StatusSurvey(session, session.Timeout).Timeout;
        await Task.WhenAny(read, Task.Delay(headStart, cancellationToken));
        var isNeeded = !read.IsCompleted || IsUnreachable(read.Exception?.InnerException);
        var addresses = isNeeded ? GlobalOptions.GetAddresses(session.ParseResult) : [];
        return await AddressSurvey.RunAsync(session, addresses, cancellationToken);
    }

    private async Task<GetClusterStatusResponse> CompleteAsync(
        GetClusterStatusResponse localStatus, CancellationToken cancellationToken)
    {
        VersionGuard.CheckNodes(localStatus);

        // Without a leader a linearizable read would only time out, but the nodes still report their own status.
        var answeringNodeKnowsLeader = localStatus.LeaderNodeId != 0;

        // The answering node may be cut off from the leader, so also look for a member that calls itself the leader.
        var hasLeader = answeringNodeKnowsLeader || localStatus.FindLeader() is not null;
        if (!hasLeader)
        {
            return localStatus;
        }

        try
        {
            var status = await session.FetchStatusAsync(cancellationToken);
            VersionGuard.CheckNodes(status);
            return status;
        }
        catch (PlacementDriverException failure) when (StatusReader.IsOutage(failure))
        {
            OutageHealth.Mark(localStatus, failure.Detail);
            return localStatus;
        }
    }
}
