using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The result of the <c>verify</c> command.</summary>
/// <param name="Revision">The newest revision that was checked.</param>
/// <param name="Nodes">The nodes that returned their state.</param>
/// <param name="EqualRevision">
/// Whether all nodes returned the same revision. If not, the comparison is only partial.
/// </param>
/// <param name="Collections">The number of collections checked.</param>
/// <param name="Shards">The number of shards checked.</param>
/// <param name="Workers">The number of workers checked.</param>
/// <param name="Findings">The problems found, most severe first.</param>
internal sealed record VerifyReport(
    long Revision, ImmutableArray<ulong> Nodes, bool EqualRevision, int Collections, int Shards, int Workers, ImmutableArray<DoctorFinding> Findings)
    : Report
{
    private const int MaxFindingsShown = 50;

    /// <summary>Whether the state is valid, meaning that no finding is an error.</summary>
    public bool Sound => !Findings.Any(finding => finding.Severity == DoctorSeverity.Error);

    /// <summary>The members whose state could not be fetched. <see cref="Sound"/> says nothing about them.</summary>
    public ImmutableArray<ulong> SkippedNodes { get; init; } = [];

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Sound && SkippedNodes.IsEmpty ? ExitCode.Done : ExitCode.No;

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var finding in Findings.Take(MaxFindingsShown))
        {
            finding.Render(console);
        }

        if (Findings.Length > MaxFindingsShown)
        {
            console.WriteLine($"and {Findings.Length - MaxFindingsShown} more; use --output json to see all");
        }

        var revisions = EqualRevision
            ? "the same revision"
            : "slightly different revisions, so only shards with equal epochs were compared";
        console.WriteLine($"nodes {string.Join(", ", Nodes)} compared at {revisions}");
        console.WriteLine($"{Plural.Of(Collections, "collection")}, {Plural.Of(Shards, "shard")} and "
            + $"{Plural.Of(Workers, "worker")} checked, revision {Revision}");
        console.MarkupLine(GetConclusion());
    }

    private string GetConclusion()
    {
        if (!Sound)
        {
            return "[red]not sound[/]";
        }

        if (SkippedNodes.IsEmpty)
        {
            return "[green]sound[/]";
        }

        var skipped = Plural.Of(SkippedNodes.Length, "node");
        return $"[yellow]incomplete: no fault was found, but {skipped} could not be checked[/]";
    }
}
