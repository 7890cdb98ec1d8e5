using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>history</c>: recent events and their reasons.</summary>
/// <param name="Entries">The events.</param>
/// <param name="More">Whether older entries were left out because of the limit.</param>
internal sealed record HistoryReport(ImmutableArray<HistoryReport.HistoryRow> Entries, bool More) : Report
{
    /// <summary>Creates the report from a response.</summary>
    public static HistoryReport Of(GetHistoryResponse response) => new(
        [.. response.Entries.Select(entry => new HistoryRow(
            entry.Revision, entry.UnixMs, entry.Subject, entry.WorkerId, entry.ShardId, entry.Collection, entry.Text))],
        response.More);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        // A trailing # aligns a column to the right.
        var table = new TextTable("revision#", "when", "what");
        foreach (var entry in Entries)
        {
            table.AddTextRow(Display.Format(entry.Revision), Display.FormatTime(entry.UnixMs), entry.Text);
        }

        Display.WriteTable(console, table);
        if (More)
        {
            console.WriteLine("There are older entries: increase --limit to see them.");
        }
    }

    /// <summary>One entry. Fields that do not apply to the entry are 0 or empty.</summary>
    internal sealed record HistoryRow(
        long Revision, long UnixMs, string Subject, ulong WorkerId, ulong ShardId, string Collection, string Text);
}
