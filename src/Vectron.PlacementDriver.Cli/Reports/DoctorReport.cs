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
    public override ExitCode ExitCode => HasError ? ExitCode.No : ExitCode.Done;

    private bool HasError => Findings.Any(finding => finding.Severity == DoctorSeverity.Error);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var shown = RepeatedPauses.Join([.. Findings.Where(finding => !finding.HasCommonCause)]);
        foreach (var finding in shown)
        {
            finding.Render(console);
        }

        console.MarkupLine(GetConclusion(shown));
    }

    private static string GetConclusion(List<DoctorFinding> shown)
    {
        var problems = shown.Count(finding => !finding.IsRisk);
        var risks = shown.Count(finding => finding.IsRisk);
        return (problems, risks) switch
        {
            (0, 0) => "[green]nothing found[/]",
            (_, 0) => $"{Plural.Of(problems, "problem")} found",
            (0, _) => $"{Plural.Of(risks, "risk")} found",
            _ => $"{Plural.Of(problems, "problem")}, {Plural.Of(risks, "risk")} found",
        };
    }
}
