using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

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

    /// <summary>The changes of the last hour; null without <c>--probe</c>, or if no node answers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecentChanges? Changes { get; init; }

    /// <summary>What <c>--probe</c> saw and what it did not look at; null if a finding or a step comes first.</summary>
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
        Action[] paragraphs = [.. ListParagraphs(console)];
        paragraphs[0]();
        foreach (var line in Changes?.Describe() ?? [])
        {
            console.MarkupLineInterpolated($"[blue]change[/]  {line}");
        }

        foreach (var write in paragraphs[1..])
        {
            write();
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

    private static void RenderEntry(IAnsiConsole console, SummaryEntry entry)
    {
        var heading = DoctorFinding.Of(entry.Cause) with
        {
            Severity = entry.IsError ? DoctorSeverity.Error : DoctorSeverity.Warning,
            IsRisk = !entry.Degrades,
        };
        heading.Render(console, entry.Notes.Concat(entry.Effects.Select(effect => $"- {effect}")));
    }

    // Each action writes one paragraph. There is always the last, which is the conclusion.
    private IEnumerable<Action> ListParagraphs(IAnsiConsole console)
    {
        if (Suggestion is not null)
        {
            yield return () => console.WriteLine(Suggestion);
        }

        foreach (var finding in Summary is null ? Findings : [])
        {
            yield return () => finding.Render(console);
        }

        foreach (var entry in Summary ?? [])
        {
            yield return () => RenderEntry(console, entry);
        }

        yield return () => console.MarkupLine(Conclude() + DescribeProbe());
    }

    private string Conclude()
    {
        if (Summary is null)
        {
            return GetConclusion(Findings.Length, risks: Findings.Count(finding => finding.IsRisk));
        }

        var isComplete = Summary.Length == Findings.Length
            && Summary.All(entry => entry.Notes.Contains(entry.Cause.Advice));
        var hint = isComplete ? "" : "; --verbose has more advice";
        return GetConclusion(Summary.Length, risks: Summary.Count(entry => !entry.Degrades)) + hint;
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
