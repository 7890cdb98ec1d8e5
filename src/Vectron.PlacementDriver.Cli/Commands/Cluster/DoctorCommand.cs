using System.CommandLine;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>doctor</c>: finds problems and says how to fix them.</summary>
internal static class DoctorCommand
{
    private static readonly PlacementCallOptions Local = new() { Consistency = Consistency.Local };

    /// <summary>Builds the command. The exit code is 7 if an error is found. Warnings alone give exit code 0.</summary>
    public static Command Build() => new Command(
        "doctor", "Finds mistakes and risks in the cluster, and says how to fix them").Reports(
        async (session, cancellationToken) =>
        {
            // Without a leader the cluster state cannot be read, but the nodes still report their own status.
            var status = (await session.Admin.GetClusterStatusAsync(Local, cancellationToken)).Value;
            var findings = NodeChecks.Run(status).Concat(CertificateChecks.CheckCaller(
                GlobalOptions.SecurityOf(session.Parsed)?.CertificateFile, status.ClockUnixMs));
            if (status.LeaderNodeId != 0)
            {
                var picture = await Pictures.FetchAsync(session, cancellationToken);
                var current = (await session.Admin.GetClusterStatusAsync(null, cancellationToken)).Value;
                findings = ReportedHealth.FindingsOf(current.Health).Concat(findings).Concat(WorkerAddressChecks.Run(picture));
            }

            return new DoctorReport([.. findings.OrderByDescending(finding => finding.Severity)]);
        });
}
