using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The history of changes to the settings.</summary>
internal sealed record SettingsHistoryReport(ImmutableArray<SettingsHistoryReport.RevisionRow> Revisions) : Report
{
    /// <summary>Whether the history has reached its limit, so that older changes may have been dropped.</summary>
    public bool Full { get; init; }

    /// <summary>Creates the report from a response.</summary>
    public static SettingsHistoryReport Of(GetSettingsHistoryResponse response) =>
        new([.. response.Revisions.Select(CreateRow)]) { Full = response.Full };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = new TextTable("revision#", "when", "who", "setting", "from#", "to#");
        foreach (var revision in Revisions)
        {
            foreach (var change in revision.Changes)
            {
                table.AddTextRow(
                    Display.Format(revision.Revision),
                    Display.FormatTime(revision.UnixMs),
                    revision.By,
                    change.Name,
                    Display.Format(change.From),
                    Display.Format(change.To));
            }
        }

        Display.WriteTable(console, table);
        if (Full)
        {
            console.WriteLine($"Only the last {Revisions.Length} changes are kept, so older ones may be missing.");
        }
    }

    private static RevisionRow CreateRow(SettingsRevision revision)
    {
        var changes = revision.Changes.Select(SettingsChangeReport.ChangedSetting.Of);
        return new RevisionRow(revision.Revision, revision.UnixMs, revision.By, [.. changes]);
    }

    /// <summary>The settings changed in one revision, with the time and author of the change.</summary>
    internal sealed record RevisionRow(long Revision, long UnixMs, string By, ImmutableArray<SettingsChangeReport.ChangedSetting> Changes);
}
