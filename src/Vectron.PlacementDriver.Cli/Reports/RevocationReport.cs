using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>access revoke</c>.</summary>
/// <param name="Name">NAME or ROLE/NAME.</param>
/// <param name="IssuedUpToUnixMs">Credentials that were issued at this time or earlier are refused.</param>
/// <param name="Warnings">What keeps the revocation, or a new credential, from working.</param>
internal sealed record RevocationReport(string Name, long IssuedUpToUnixMs, ImmutableArray<string> Warnings) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var time = Display.FormatTime(IssuedUpToUnixMs);
        console.WriteLine($"Revoked every certificate and token that was issued to '{Name}' up to {time}.");
        foreach (var warning in Warnings)
        {
            console.WriteLine($"warning: {warning}");
        }
    }
}
