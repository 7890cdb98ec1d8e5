using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>What happened recently, and why.</summary>
internal sealed record HistoryReport(ImmutableArray<HistoryReport.HistoryRow> Entries, bool More) : Report
{
    /// <summary>Creates the report from a response.</summary>
    public static HistoryReport Of(GetHistoryResponse answer) => new(
        [.. answer.Entries.Select(entry => new HistoryRow(
            entry.Revision, entry.UnixMs, entry.Subject, entry.WorkerId, entry.ShardId, entry.Collection, entry.Text))],
        answer.More);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = Sheet.Create("revision#", "when", "what");
        foreach (var entry in Entries)
        {
            table.Add(Sheet.Of(entry.Revision), Sheet.Time(entry.UnixMs), entry.Text);
        }

        Sheet.Write(console, table);
        if (More)
        {
            console.WriteLine("There are older entries: raise --limit.");
        }
    }

    /// <summary>One entry. Fields that do not apply to the entry are 0 or empty.</summary>
    internal sealed record HistoryRow(
        long Revision, long UnixMs, string Subject, ulong WorkerId, ulong ShardId, string Collection, string Text);
}
