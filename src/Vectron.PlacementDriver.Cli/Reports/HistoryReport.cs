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
    /// <summary>The revision at which the kept history begins; 0 if it is empty.</summary>
    public long OldestRevision { get; init; }

    /// <summary>The time of that revision.</summary>
    public long OldestUnixMs { get; init; }

    // Only entries after this revision were requested.
    private long AfterRevision { get; init; }

    /// <summary>Creates the report from a request and its response.</summary>
    public static HistoryReport Of(GetHistoryRequest request, GetHistoryResponse response) => new(
        [.. response.Entries.Select(entry => new HistoryRow(
            entry.Revision, entry.UnixMs, entry.Subject, entry.WorkerId, entry.ShardId, entry.Collection, entry.Text,
            entry.By))],
        response.More)
    {
        OldestRevision = response.OldestRevision,
        OldestUnixMs = response.OldestUnixMs,
        AfterRevision = request.AfterRevision,
    };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        // A trailing # aligns a column to the right.
        var table = new TextTable("revision#", "when", "who", "what");
        foreach (var entry in Entries)
        {
            table.AddTextRow(Display.Format(entry.Revision), Display.FormatTime(entry.UnixMs), entry.By, entry.Text);
        }

        Display.WriteTable(console, table);
        if (DescribeOmissions() is { } note)
        {
            console.WriteLine(note);
        }
    }

    // The state does not record whether entries were dropped, so this says where the history begins even if none were.
    private string? DescribeOmissions()
    {
        if (More)
        {
            return "There are older entries: increase --limit to see them.";
        }

        if (AfterRevision >= OldestRevision)
        {
            return null;
        }

        return $"The kept history begins at revision {Display.Format(OldestRevision)} "
            + $"({Display.FormatTime(OldestUnixMs)}). The setting history_kept limits its length.";
    }

    /// <summary>One entry. Fields that do not apply to the entry are 0 or empty.</summary>
    internal sealed record HistoryRow(
        long Revision, long UnixMs, string Subject, ulong WorkerId, ulong ShardId, string Collection, string Text,
        string By);
}
