using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>access revoke</c>.</summary>
/// <param name="Name">NAME or ROLE/NAME.</param>
/// <param name="IssuedUpToUnixMs">Credentials that were issued at this time or earlier are refused.</param>
/// <param name="UntilAdmitted">Whether later credentials are refused too.</param>
/// <param name="Matches">The known identities that the name covers, each as ROLE/NAME.</param>
/// <param name="Warnings">What keeps the revocation, or a new credential, from working.</param>
internal sealed record RevocationReport(
    string Name, long IssuedUpToUnixMs, bool UntilAdmitted, ImmutableArray<string> Matches,
    ImmutableArray<string> Warnings) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.WriteLine($"Revoked every certificate and token of '{Name}', until it is admitted again.");
        console.WriteLine(
            Matches.IsEmpty ? "It matches no credential that a node knows." : $"Matched: {string.Join(", ", Matches)}");
        foreach (var warning in Warnings)
        {
            console.WriteLine($"warning: {warning}");
        }
    }
}
