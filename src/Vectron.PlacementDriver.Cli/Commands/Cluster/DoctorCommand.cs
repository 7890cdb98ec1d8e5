using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>doctor</c>: finds problems and says how to fix them.</summary>
internal static class DoctorCommand
{
    private static readonly PlacementCallOptions LocalReadOptions = new() { Consistency = Consistency.Local };

    /// <summary>Builds the command. The exit code is 7 if an error is found. Warnings alone give exit code 0.</summary>
    public static Command Build() => new Command(
        "doctor", "Finds mistakes and risks in the cluster, and says how to fix them").WithReport(
        async (session, cancellationToken) =>
        {
            var status = await FetchStatusAsync(session, cancellationToken);
            var findings = ClusterVerdict.GetFindings(status.Health).Select(DoctorFinding.Of).Concat(CertificateChecks.CheckClientCertificate(
                GlobalOptions.GetSecurity(session.ParseResult)?.CertificateFile, status.ClockUnixMs));
            return new DoctorReport([.. findings.OrderByDescending(finding => finding.Severity)]);
        });

    private static async Task<GetClusterStatusResponse> FetchStatusAsync(Session session, CancellationToken cancellationToken)
    {
        // Without a leader a linearizable read would only time out, but the nodes still report their own status.
        var localStatus = (await session.Admin.GetClusterStatusAsync(LocalReadOptions, cancellationToken)).Value;
        if (localStatus.LeaderNodeId == 0 && localStatus.FindLeader() is null)
        {
            return ReportedHealth.CompleteLocal(localStatus, readFailure: null);
        }

        try
        {
            var status = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
            return await ReportedHealth.CompleteAsync(session, status, isThorough: true, cancellationToken);
        }
        catch (PlacementDriverException failure) when (failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return ReportedHealth.CompleteLocal(localStatus, failure.Detail);
        }
    }
}
