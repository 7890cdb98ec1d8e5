using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The result of <c>repair</c>.</summary>
/// <param name="Message">The outcome in a sentence or two.</param>
/// <param name="DryRun">Whether nothing was recorded or requested.</param>
/// <param name="Shards">How many shards were scrubbed.</param>
/// <param name="Repairs">The shards that are damaged, being repaired or unchecked.</param>
internal sealed record RepairReport(string Message, bool DryRun, int Shards, ImmutableArray<PlannedRepair> Repairs)
    : MessageReport(Message)
{
    private const int MaxLines = 20;

    /// <summary>In a dry run, whether a repair would be requested; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange { get; init; }

    /// <summary>How many repairs the driver has accepted.</summary>
    public int Accepted { get; init; }

    /// <summary>Whether the operator has already seen the repairs, in the question or before a wait.</summary>
    [JsonIgnore]
    public bool AreRepairsShown { get; init; }

    /// <summary>Describes repairs, beginning with those that may lose writes.</summary>
    public static IEnumerable<string> Describe(ImmutableArray<PlannedRepair> repairs)
    {
        var worstFirst = repairs.OrderByDescending(repair => (repair.MayLoseWrites, repair.Refusal is not null));
        var lines = worstFirst.Take(MaxLines).Select(repair => repair.Describe());
        return repairs.Length > MaxLines
            ? lines.Append($"There are {repairs.Length - MaxLines} more; --dry-run --output json lists all.")
            : lines;
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var line in AreRepairsShown ? [] : Describe(Repairs))
        {
            console.WriteLine(line);
        }

        base.Render(console);
    }
}
