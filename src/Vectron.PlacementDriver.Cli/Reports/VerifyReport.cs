using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Whether the cluster is sound.</summary>
/// <param name="Revision">The newest revision that was checked.</param>
/// <param name="Nodes">The nodes that returned their state.</param>
/// <param name="EqualRevision">Whether all of them returned the same revision, so that every difference would show.</param>
/// <param name="Collections">How many were checked.</param>
/// <param name="Shards">How many were checked.</param>
/// <param name="Workers">How many were checked.</param>
/// <param name="Findings">What is wrong, worst first.</param>
internal sealed record VerifyReport(
    long Revision, ImmutableArray<ulong> Nodes, bool EqualRevision, int Collections, int Shards, int Workers, ImmutableArray<DoctorFinding> Findings)
    : Report
{
    private const int MaxShown = 50;

    /// <summary>Whether there are no errors.</summary>
    public bool Sound => !Findings.Any(finding => finding.Severity == DoctorSeverity.Error);

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Sound ? ExitCode.Done : ExitCode.No;

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var finding in Findings.Take(MaxShown))
        {
            finding.Render(console);
        }

        if (Findings.Length > MaxShown)
        {
            console.WriteLine($"and {Findings.Length - MaxShown} more; --output json has all");
        }

        console.WriteLine($"nodes {string.Join(", ", Nodes)} compared at {(EqualRevision ? "one revision" : "nearby revisions, so only shards with equal epochs were compared")}");
        console.WriteLine($"{Collections} collections, {Shards} shards and {Workers} workers checked, revision {Revision}");
        console.MarkupLine(Sound ? "[green]sound[/]" : "[red]not sound[/]");
    }
}
