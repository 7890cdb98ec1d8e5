using System.CommandLine;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>doctor</c>: finds problems and says how to fix them.</summary>
internal static class DoctorCommand
{
    /// <summary>Builds the command. The exit code is 7 if an error is found. Warnings alone give exit code 0.</summary>
    public static Command Build()
    {
        var verbose = new Option<bool>("--verbose") { Description = "Show every finding, with all of its advice" };
        var probe = new Option<bool>("--probe")
        {
            Description = "Also send a read to each worker in the routes, as a gateway would",
        };
        var command = new Command("doctor", "Finds mistakes and risks in the cluster, and says how to fix them")
        {
            verbose, probe,
        };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var status = await FetchStatusWithHealthAsync(session, cancellationToken);
            if (!session.Get(probe))
            {
                return CreateReport(session, status, session.Get(verbose));
            }

            var result = await ProbeAsync(session, status, cancellationToken);
            if (result.OmitsKnownOutage)
            {
                // The driver may have noticed the outage only during the probe.
                status = await FetchStatusWithHealthAsync(session, cancellationToken);
            }

            status.Health.Findings.AddRange(ProbeFindings.Of(result));
            return CreateReport(session, status, session.Get(verbose)) with { ProbedWorkers = result.WorkerCount };
        });
    }

    /// <summary>Lists the findings of a status, and those about the operator's own certificate.</summary>
    public static DoctorReport CreateReport(Session session, GetClusterStatusResponse status, bool isVerbose = true)
    {
        var certificateFile = GlobalOptions.GetSecurity(session.ParseResult)?.CertificateFile;
        var health = status.Health.Clone();
        health.Findings.AddRange(CertificateChecks.CheckClientCertificate(certificateFile, status.ClockUnixMs));
        return DoctorReport.Of(health, isVerbose);
    }

    /// <summary>Fetches the status with all findings. This works without a leader.</summary>
    public static async Task<GetClusterStatusResponse> FetchStatusWithHealthAsync(
        Session session, CancellationToken cancellationToken)
    {
        var status = await FetchClusterHealthAsync(session, cancellationToken);
        await GivenAddressCheck.RunAsync(session, status, cancellationToken);
        return status;
    }

    private static async Task<ProbeResult> ProbeAsync(
        Session session, GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        // Such a driver gives no routes, and the report already has an error that says why.
        if (status.Health.Status == ClusterVerdict.Unavailable)
        {
            return ProbeResult.None;
        }

        var probe = new WorkerProbe(
            (request, token) => session.Client.GetPictureAsync(request, call: null, token),
            session.GetTimeoutOrDefault(WorkerProbe.DefaultTimeout),
            TimeProvider.System);
        return await probe.RunAsync(cancellationToken);
    }

    private static async Task<GetClusterStatusResponse> FetchClusterHealthAsync(
        Session session, CancellationToken cancellationToken)
    {
        // Without a leader a linearizable read would only time out, but the nodes still report their own status.
        var localStatus = await session.FetchLocalStatusAsync(cancellationToken);
        var answeringNodeKnowsLeader = localStatus.LeaderNodeId != 0;

        // The answering node may be cut off from the leader, so also look for a member that calls itself the leader.
        var hasLeader = answeringNodeKnowsLeader || localStatus.FindLeader() is not null;
        if (!hasLeader)
        {
            ReportedHealth.AddFindingsAndMarkUnavailable(localStatus, readFailure: null);
            return localStatus;
        }

        try
        {
            var status = await session.FetchStatusAsync(cancellationToken);
            await ReportedHealth.FetchAndAddMissingFindingsAsync(session, status, isThorough: true, cancellationToken);
            return status;
        }
        catch (PlacementDriverException failure) when (StatusReader.IsOutage(failure))
        {
            ReportedHealth.AddFindingsAndMarkUnavailable(localStatus, failure.Detail);
            return localStatus;
        }
    }
}
