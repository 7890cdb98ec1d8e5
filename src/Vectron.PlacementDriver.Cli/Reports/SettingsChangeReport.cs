using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists the settings that were changed, or that would be changed if this is a dry run.</summary>
internal sealed record SettingsChangeReport(bool DryRun, long Revision, ImmutableArray<SettingsChangeReport.ChangedSetting> Changes) : Report
{
    /// <summary>Whether any setting has changed.</summary>
    public bool Changed => !DryRun && !Changes.IsEmpty;

    /// <summary>In a dry run, whether any setting would change; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange => DryRun ? !Changes.IsEmpty : null;

    /// <summary>What the new values endanger, or block at once.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    // The command has printed this warning before the change, so only the JSON repeats it.
    private string? EarlierWarning { get; init; }

    /// <summary>Creates the report from a response.</summary>
    public static SettingsChangeReport Of(UpdateSettingsResponse response, bool dryRun) =>
        new(dryRun, response.Revision, [.. response.Changes.Select(ChangedSetting.Of)])
        {
            Warnings = [.. response.Warnings],
        };

    /// <summary>Adds a warning that the command has printed already.</summary>
    public SettingsChangeReport WithEarlierWarning(string warning) =>
        this with { Warnings = [warning, .. Warnings], EarlierWarning = warning };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var change in Changes)
        {
            var meaning = SettingText.Describe(change.Name, change.To) is { } text ? $" ({text})" : "";
            console.MarkupLineInterpolated($"{change.Name}: {change.From} -> {change.To}{meaning}");
            if (DescribeReach(change) is { } note)
            {
                console.WriteLine(note);
            }
        }

        foreach (var warning in Warnings.Where(warning => warning != EarlierWarning))
        {
            console.WriteLine($"warning: {warning}");
        }

        console.MarkupLine(GetConclusion());
    }

    private static string? DescribeReach(ChangedSetting change) => change.Name switch
    {
        "replication_factor" => "  Existing collections keep their factor. To change one, run "
            + $"'vectron-pd placement set COLLECTION --replication-factor {change.To}'.",
        "shards_per_collection" when change.To > 1 => $"  Existing collections keep their shards. {FanOut.Reminder}",
        "shards_per_collection" => "  Existing collections keep their shards.",
        _ => null,
    };

    private string GetConclusion()
    {
        if (Changes.IsEmpty)
        {
            return "nothing changed: the settings already have these values";
        }

        return DryRun ? "dry run: nothing was changed" : $"changed, revision {Revision}";
    }

    /// <summary>The old and new value of one setting.</summary>
    internal sealed record ChangedSetting(string Name, long From, long To)
    {
        /// <summary>Converts a change that the driver reported.</summary>
        public static ChangedSetting Of(SettingChange change) => new(change.Name, change.From, change.To);
    }
}
