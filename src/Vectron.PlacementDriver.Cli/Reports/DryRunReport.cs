using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>--dry-run</c>: what a change would do.</summary>
/// <param name="DryRun">Always true.</param>
/// <param name="Revision">The revision at which the change was simulated; 0 if there was nothing to simulate.</param>
/// <param name="Sentences">The lines of text that describe what would happen.</param>
/// <param name="Workers">How many workers would change.</param>
/// <param name="Collections">How many collections would change.</param>
/// <param name="Shards">How many shards would change.</param>
/// <param name="Plan">The moves that would be planned after the change; empty if the change does not affect the
/// plan.</param>
/// <param name="Dangers">The risks of the change, and the driver's notes.</param>
internal sealed record DryRunReport(
    bool DryRun,
    long Revision,
    ImmutableArray<string> Sentences,
    int Workers,
    int Collections,
    int Shards,
    ImmutableArray<string> Plan,
    ImmutableArray<string> Dangers) : Report
{
    /// <summary>Whether the real command would change anything; null if the nodes do not say.</summary>
    public bool? WouldChange { get; init; }

    /// <summary>Warnings about shards that the change would make less healthy.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>What the workers would hold after a drain or a change of pool; null if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<WorkerBytesRow>? WorkerBytes { get; init; }

    private IReadOnlyList<string> WaitReasons { get; init; } = [];

    /// <summary>Creates the report from the responses to one or more dry runs.</summary>
    public static DryRunReport Of(IReadOnlyCollection<DryRunResponse> responses, ImmutableArray<string> dangers) => new(
        DryRun: true,
        Revision: responses.Select(response => response.Revision).DefaultIfEmpty(0).Max(),
        Sentences: [.. responses.SelectMany(response => response.Sentences)],
        Workers: responses.Sum(response => response.Workers),
        Collections: responses.Sum(response => response.Collections),
        Shards: responses.Sum(response => response.Shards),
        Plan: [.. responses.SelectMany(response => response.Plan)],
        Dangers: [.. responses.SelectMany(GetNotesNotInPlan), .. dangers])
    {
        WouldChange = FindWouldChange(responses),
        WorkerBytes = WorkerBytesRow.Of(responses),
        Warnings = [.. responses.SelectMany(response => response.Warnings)],
        WaitReasons = [.. responses.SelectMany(response => response.WaitReasons)],
    };

    /// <summary>Returns true if any response would change something, and otherwise null if any does not say.</summary>
    public static bool? FindWouldChange(IReadOnlyCollection<DryRunResponse> responses)
    {
        if (responses.Any(response => response.WouldChange))
        {
            return true;
        }

        return responses.All(response => response.HasWouldChange) ? false : null;
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (Sentences.IsEmpty)
        {
            console.WriteLine("nothing would change");
        }

        foreach (var sentence in Sentences)
        {
            console.WriteLine(sentence);
        }

        var planLines = Plan.ToArray();
        if (planLines.Length > 0)
        {
            planLines[0] = $"The plan would be: {planLines[0]}";
        }

        var warningLines = Warnings.Select(warning => $"warning: {warning}");
        foreach (var line in RepeatedReasons.Shorten([.. planLines, .. Dangers, .. warningLines], WaitReasons))
        {
            console.WriteLine(line);
        }

        WorkerBytesRow.Render(console, WorkerBytes);
        console.WriteLine("dry run: nothing was changed");
    }

    // The plan may repeat a note as a sentence, with a final period.
    private static IEnumerable<string> GetNotesNotInPlan(DryRunResponse response) =>
        response.Notes.Where(note => !response.Plan.Contains(note + "."));
}
