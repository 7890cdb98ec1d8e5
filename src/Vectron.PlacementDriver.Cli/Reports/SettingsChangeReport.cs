using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>What a change of settings did, or would do.</summary>
internal sealed record SettingsChangeReport(bool DryRun, long Revision, ImmutableArray<SettingsChangeReport.ChangedSetting> Changes) : Report
{
    /// <summary>Creates the report from a response.</summary>
    public static SettingsChangeReport Of(UpdateSettingsResponse answer, bool dryRun) =>
        new(dryRun, answer.Revision, [.. answer.Changes.Select(change => new ChangedSetting(change.Name, change.From, change.To))]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        foreach (var change in Changes)
        {
            console.MarkupLineInterpolated($"{change.Name}: {change.From} -> {change.To}");
        }

        console.MarkupLine(
            Changes.IsEmpty ? "nothing changed: the settings already have these values"
            : DryRun ? "dry run: nothing was changed"
            : $"changed, revision {Revision}");
    }

    /// <summary>One setting's change.</summary>
    internal sealed record ChangedSetting(string Name, long From, long To);
}
