using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The findings of <c>doctor</c>.</summary>
internal sealed record DoctorReport(ImmutableArray<DoctorFinding> Findings) : Report
{
    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => HasError ? ExitCode.No : ExitCode.Done;

    /// <summary>How many workers <c>--probe</c> has asked; null without that option.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ProbedWorkers { get; init; }

    /// <summary>The steps of a client's call, as <c>--probe</c> saw them; null without that option.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PathStep>? Path { get; init; }

    /// <summary>Where <c>--probe</c> suggests to look; null if a finding or a step says that.</summary>
    internal string? Suggestion { get; init; }

    private bool HasError => Findings.Any(finding => finding.Severity == DoctorSeverity.Error);

    // What the text shows in place of the findings; null to show them all.
    private SummaryEntry[]? Summary { get; init; }

    /// <summary>Creates the report. Its JSON has every finding, even if its text is not verbose.</summary>
    public static DoctorReport Of(ClusterHealth health, bool isVerbose) =>
        new(Findings: [.. ClusterVerdict.GetFindings(health).Select(DoctorFinding.Of)])
        {
            Summary = isVerbose ? null : HealthSummary.Of(health),
        };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (Suggestion is not null)
        {
            console.WriteLine(Suggestion);
        }

        if (Summary is null)
        {
            RenderFindings(console);
        }
        else
        {
            RenderSummary(console, Summary);
        }

        if (Path is not null)
        {
            RenderPath(console, Path);
        }
    }

    private static void RenderPath(IAnsiConsole console, IEnumerable<PathStep> path)
    {
        var table = new TextTable("step", "result");
        foreach (var step in path)
        {
            table.AddTextRow(step.What, string.Join('\n', step.Details.Prepend(step.Result)));
        }

        Display.WriteTable(console, table);
    }

    private void RenderFindings(IAnsiConsole console)
    {
        foreach (var finding in Findings)
        {
            finding.Render(console);
        }

        var risks = Findings.Count(finding => finding.IsRisk);
        console.MarkupLine(GetConclusion(Findings.Length, risks) + DescribeProbe());
    }

    private void RenderSummary(IAnsiConsole console, SummaryEntry[] entries)
    {
        foreach (var entry in entries)
        {
            var heading = DoctorFinding.Of(entry.Cause) with
            {
                Severity = entry.IsError ? DoctorSeverity.Error : DoctorSeverity.Warning,
                IsRisk = !entry.Degrades,
            };
            heading.Render(console, entry.Notes.Concat(entry.Effects.Select(effect => $"- {effect}")));
        }

        var isComplete = entries.Length == Findings.Length
            && entries.All(entry => entry.Notes.Contains(entry.Cause.Advice));
        var hint = isComplete ? "" : "; --verbose has more advice";
        var risks = entries.Count(entry => !entry.Degrades);
        console.MarkupLine(GetConclusion(entries.Length, risks) + hint + DescribeProbe());
    }

    private string DescribeProbe() => ProbedWorkers switch
    {
        null when Summary is null || HasError => "",
        null => "; --probe also asks the workers",
        0 => "; no worker was asked, because there is no route to try",
        int count => $"; asked {Plural.Of(count, "worker")}",
    };

    private static string GetConclusion(int total, int risks)
    {
        var problems = total - risks;
        return (problems, risks) switch
        {
            (0, 0) => "[green]nothing found[/]",
            (_, 0) => $"{Plural.Of(problems, "problem")} found",
            (0, _) => $"{Plural.Of(risks, "risk")} found",
            _ => $"{Plural.Of(problems, "problem")}, {Plural.Of(risks, "risk")} found",
        };
    }
}
