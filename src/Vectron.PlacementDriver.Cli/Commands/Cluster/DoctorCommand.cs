using System.CommandLine;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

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
            Description = "Also read from each worker as a gateway would, and show where a client's call breaks and "
                + "what changed in the last hour. Reads that work prove little unless this runs on a gateway's host",
        };
        var command = new Command("doctor", "Finds mistakes and risks in the cluster, and says how to fix them")
        {
            verbose, probe,
        };
        return command.WithReport(async (session, cancellationToken) =>
        {
            var status = await new DoctorStatusReader(session).ReadOrReportAsync(session.Get(probe), cancellationToken);
            if (session.Get(probe))
            {
                return await ProbeAsync(session, status, session.Get(verbose), cancellationToken);
            }

            await GivenAddressCheck.RunAsync(session, status, cancellationToken);
            return CreateReport(session, status, session.Get(verbose));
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

    private static async Task<DoctorReport> ProbeAsync(
        Session session, GetClusterStatusResponse status, bool isVerbose, CancellationToken cancellationToken)
    {
        var changes = RecentChanges.ReadAsync(session, status, cancellationToken);
        var addresses = GlobalOptions.GetAddresses(session.ParseResult);
        var survey = await AddressSurvey.RunAsync(session, addresses, cancellationToken);
        survey = await survey.RepeatUnansweredAsync(session, cancellationToken);

        var reader = new DoctorStatusReader(session);
        ProbeResult result;
        try
        {
            result = await AskWorkersAsync(session, status, cancellationToken);
        }
        catch (PlacementDriverException failure) when (reader.IsUnreachable(failure))
        {
            var report = CreateProbeReport(result: null) with { Changes = await changes };
            throw new FailureWithReportException(report, failure);
        }

        var hasFailedRead = !result.Failures.IsEmpty || !result.Recovered.IsEmpty || !result.Unconfirmed.IsEmpty;
        if (hasFailedRead || !result.MissingIds.IsEmpty)
        {
            // During the probe, the driver may have noticed an outage, or a suspect worker may have returned.
            status = await reader.ReadAsync(cancellationToken);
        }

        return CreateProbeReport(result) with { Changes = await changes };

        DoctorReport CreateProbeReport(ProbeResult? result)
        {
            GivenAddressCheck.AddFinding(status, survey);
            GivenAddressCheck.NameRunningNodes(status, survey);
            status.Health.Findings.AddRange(ProbeFindings.Of(result ?? ProbeResult.None, status.Health.Findings));
            var report = CreateReport(session, status, isVerbose);
            var path = CallPath.Of(status, survey, result);
            return report with
            {
                ProbedWorkers = result?.WorkerCount ?? 0,
                Path = path,
                Suggestion = CallPath.Suggest(path, report.Findings, result ?? ProbeResult.None),
            };
        }
    }

    private static async Task<ProbeResult> AskWorkersAsync(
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
}
