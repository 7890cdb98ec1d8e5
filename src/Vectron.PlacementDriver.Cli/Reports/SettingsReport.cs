using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists settings with their values and allowed ranges.</summary>
internal sealed record SettingsReport(long Revision, ImmutableArray<SettingsReport.SettingRow> Settings) : Report
{
    /// <summary>Creates the report from a response.</summary>
    /// <param name="response">The response, which lists all settings.</param>
    /// <param name="name">The requested setting; null for all.</param>
    /// <exception cref="UsageException">No setting has that name.</exception>
    public static SettingsReport Of(GetSettingsResponse response, string? name)
    {
        var matches = response.Settings.Where(setting => name is null || setting.Name == name).ToArray();
        if (matches.Length == 0)
        {
            var knownNames = string.Join(", ", response.Settings.Select(setting => setting.Name));
            throw new UsageException($"setting '{name}' does not exist; the settings are {knownNames}");
        }

        return new SettingsReport(response.Revision, [.. matches.Select(CreateRow)]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        // A "#" after a heading aligns the column to the right.
        var table = new TextTable("setting", "value#", "default#", "allowed", "meaning");
        foreach (var setting in Settings)
        {
            var oddNote = setting.OddOnly ? ", odd" : "";
            table.AddTextRow(
                setting.Name,
                Display.Format(setting.Value),
                Display.Format(setting.Default),
                $"{setting.Lowest} to {setting.Highest}{oddNote}",
                setting.Description);
        }

        Display.WriteTable(console, table);
    }

    private static SettingRow CreateRow(Setting setting) => new(
        setting.Name,
        setting.Value,
        setting.DefaultValue,
        setting.Lowest,
        setting.Highest,
        setting.OddOnly,
        setting.Unit,
        setting.Description);

    /// <summary>One setting.</summary>
    internal sealed record SettingRow(
        string Name,
        long Value,
        long Default,
        long Lowest,
        long Highest,
        bool OddOnly,
        string Unit,
        string Description);
}
