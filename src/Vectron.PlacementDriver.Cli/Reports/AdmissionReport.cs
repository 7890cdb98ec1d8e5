using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>access admit</c>.</summary>
/// <param name="Name">NAME or ROLE/NAME.</param>
/// <param name="IssuedUpToUnixMs">Credentials that were issued at this time or earlier stay refused.</param>
/// <param name="StillRevoked">Other revoked names that still cover this one.</param>
/// <param name="Warnings">What else keeps a new credential from working.</param>
internal sealed record AdmissionReport(
    string Name, long IssuedUpToUnixMs, ImmutableArray<string> StillRevoked, ImmutableArray<string> Warnings) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var time = Display.FormatTime(IssuedUpToUnixMs);
        console.WriteLine($"Admitted '{Name}', with the certificates and tokens that are issued after {time}.");
        foreach (var other in StillRevoked)
        {
            console.WriteLine($"warning: the entry '{other}' still covers it, until that is admitted too");
        }

        foreach (var warning in Warnings)
        {
            console.WriteLine($"warning: {warning}");
        }
    }
}
