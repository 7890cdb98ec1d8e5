using System.CommandLine;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;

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
            // Without a leader the cluster state cannot be read, but the nodes still report their own status.
            var localStatus = (await session.Admin.GetClusterStatusAsync(LocalReadOptions, cancellationToken)).Value;
            var findings = NodeChecks.Run(localStatus).Concat(CertificateChecks.CheckClientCertificate(
                GlobalOptions.GetSecurity(session.ParseResult)?.CertificateFile, localStatus.ClockUnixMs));
            if (localStatus.LeaderNodeId != 0)
            {
                var picture = await ClusterStateReader.FetchAsync(session, cancellationToken);
                var currentStatus = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
                findings = ReportedHealth.GetFindings(currentStatus.Health).Concat(findings).Concat(WorkerAddressChecks.Run(picture));
            }

            return new DoctorReport([.. findings.OrderByDescending(finding => finding.Severity)]);
        });
}
