using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>What <c>debug</c> saved, and what it could not get.</summary>
/// <param name="File">The archive's path, or "standard output".</param>
/// <param name="Saved">The parts that the archive holds.</param>
/// <param name="Missing">The parts that it lacks.</param>
/// <param name="MayBeOutdated">Whether the reports show one node's own state, because no leader confirmed it.</param>
internal sealed record DebugReport(
    string File, ImmutableArray<string> Saved, ImmutableArray<DebugReport.MissingPart> Missing, bool MayBeOutdated)
    : Report
{
    private const string Disclosure =
        "The file names your nodes, workers, zones and collections, the addresses of nodes and workers, certificates' "
        + "holders, and who made changes (user@host) and why. It may quote a vector's id. It holds no vector, key or "
        + "token.";

    /// <summary>The exit code. It reports a failure only if no node gave its status.</summary>
    [JsonIgnore]
    public ExitCode Outcome { get; init; }

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Outcome;

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.WriteLine($"{File}: saved {string.Join(", ", Saved)}");
        foreach (var part in Missing)
        {
            console.MarkupLineInterpolated($"[yellow]missing[/] {part.Name}: {part.Reason}");
        }

        if (MayBeOutdated)
        {
            console.WriteLine("The driver is unavailable, so the reports show one node's state. It may be outdated.");
        }

        console.WriteLine(Disclosure);
        console.WriteLine("The file has no logs. Please send each node's log with it, from before the problem began.");
    }

    /// <summary>A part that could not be fetched, and why.</summary>
    internal sealed record MissingPart(string Name, string Reason);
}
