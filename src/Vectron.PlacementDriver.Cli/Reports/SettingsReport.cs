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
        return matches.Length > 0
            ? new SettingsReport(response.Revision, [.. matches.Select(setting => new SettingRow(
                setting.Name,
                setting.Value,
                setting.DefaultValue,
                setting.Lowest,
                setting.Highest,
                setting.OddOnly,
                setting.Unit,
                setting.Description))])
            : throw new UsageException(
                $"setting '{name}' does not exist; the settings are {string.Join(", ", response.Settings.Select(setting => setting.Name))}");
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = Display.CreateTable("setting", "value#", "default#", "allowed", "meaning");
        foreach (var setting in Settings)
        {
            table.AddTextRow(
                setting.Name, Display.Format(setting.Value), Display.Format(setting.Default),
                $"{setting.Lowest} to {setting.Highest}{(setting.OddOnly ? ", odd" : "")}", setting.Description);
        }

        Display.WriteTable(console, table);
    }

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
