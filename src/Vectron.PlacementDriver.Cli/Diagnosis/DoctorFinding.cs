using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>A problem or risk that an operator should fix.</summary>
/// <param name="Severity">Whether the finding is a warning or an error.</param>
/// <param name="Check">The short name of the check that produced the finding, for use in scripts.</param>
/// <param name="What">The description of the problem.</param>
/// <param name="Remedy">How to fix the problem.</param>
internal sealed record DoctorFinding(DoctorSeverity Severity, string Check, string What, string Remedy)
{
    /// <summary>The commands of the remedy, each ready for a POSIX shell.</summary>
    public ImmutableArray<string> Commands { get; init; } = [];

    /// <summary>What the driver is doing about the problem, or why the driver has to wait; may be empty.</summary>
    public string Outlook { get; init; } = "";

    /// <summary>The first few affected shards.</summary>
    public ImmutableArray<ulong> ShardIds { get; init; } = [];

    /// <summary>The first few collections of the affected shards.</summary>
    public ImmutableArray<string> Collections { get; init; } = [];

    /// <summary>The first few affected workers.</summary>
    public ImmutableArray<ulong> WorkerIds { get; init; } = [];

    /// <summary>Whether the cluster counts as healthy despite this finding.</summary>
    internal bool IsRisk { get; init; }

    /// <summary>Whether it is a risk that fails no client's call.</summary>
    internal bool IsHarmless { get; init; }

    /// <summary>Converts a finding of the driver.</summary>
    public static DoctorFinding Of(HealthFinding finding)
    {
        var severity = Findings.IsError(finding) ? DoctorSeverity.Error : DoctorSeverity.Warning;
        return new DoctorFinding(severity, finding.Check, finding.Problem, finding.Advice)
        {
            IsRisk = severity == DoctorSeverity.Warning && !finding.Degrades,
            IsHarmless = ClusterVerdict.IsHarmlessRisk(finding),
            Commands = [.. finding.Commands],
            Outlook = finding.Outlook,
            ShardIds = [.. finding.ShardIds],
            Collections = [.. finding.Collections],
            WorkerIds = [.. finding.WorkerIds],
        };
    }

    /// <summary>Writes the finding as human-readable text.</summary>
    public void Render(IAnsiConsole console) => Render(console, [Outlook, Remedy]);

    /// <summary>Writes the problem, with the given lines beneath it.</summary>
    public void Render(IAnsiConsole console, IEnumerable<string> lines)
    {
        var severityLabel = Severity == DoctorSeverity.Error ? "[red]error[/]  " : "[yellow]warning[/]";
        var riskMark = IsRisk ? "(risk) " : "";
        console.MarkupLine($"{severityLabel} {riskMark}{Markup.Escape(What)}");
        foreach (var line in lines.Where(line => line.Length > 0))
        {
            console.MarkupLineInterpolated($"        {line}");
        }
    }
}
