using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Access;

/// <summary><c>access admit NAME</c>: lets in the credentials that a revoked name gets from now on.</summary>
internal static class AdmitCommand
{
    private static readonly Argument<string> Name = new("name")
    {
        Description = "The name, exactly as 'access revocations' lists it",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() =>
        new Command("admit", "Lets a revoked name in again, with certificates and tokens that are made afterwards")
        {
            Name, ChangeCommand.DryRun,
        }.WithReport(RunAsync);

    private static async Task<Report> RunAsync(Session session, CancellationToken cancellationToken)
    {
        var request = new AdmitNameRequest { Name = HolderName.RefuseToken(session.GetRequired(Name)) };
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        request.CallerUnixMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        if (session.Get(ChangeCommand.DryRun))
        {
            var dryRun = new DryRunRequest { AdmitName = request, SkipPlan = true };
            return DryRunReport.Of([await ChangeCommand.DryRunAsync(session, dryRun, cancellationToken)], dangers: []);
        }

        var answer = await session.Admin.AdmitNameAsync(request, call: null, cancellationToken);
        var entry = answer.Value.Revocation;
        var warnings = await IssueWait.RunAsync(entry.IssuedUpToUnixMs, TimeProvider.System, cancellationToken);
        return new AdmissionReport(entry.Name, entry.IssuedUpToUnixMs, [.. answer.Value.StillRevoked], warnings);
    }
}
