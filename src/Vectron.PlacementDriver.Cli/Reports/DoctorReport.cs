using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The findings of <c>doctor</c>.</summary>
internal sealed record DoctorReport(ImmutableArray<DoctorFinding> Findings) : Report
{
    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Findings.Any(finding => finding.Severity == DoctorSeverity.Error) ? ExitCode.No : ExitCode.Done;

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var finding in Findings)
        {
            finding.Render(console);
        }

        // Problems are listed before risks, as in "2 problems, 1 risk found".
        var countsByIsRisk = Findings.CountBy(finding => finding.IsRisk).OrderBy(count => count.Key);
        var counts = countsByIsRisk.Select(count => Plural.Of(count.Value, count.Key ? "risk" : "problem"));
        console.MarkupLine(Findings.IsEmpty ? "[green]nothing found[/]" : $"{string.Join(", ", counts)} found");
    }
}
