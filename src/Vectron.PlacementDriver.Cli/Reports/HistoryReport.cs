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
    /// <summary>The revision from which the history has every event; 0 if it is empty.</summary>
    public long OldestRevision { get; init; }

    /// <summary>The time of that revision.</summary>
    public long OldestUnixMs { get; init; }

    /// <summary>The revision from which it has every outage and change by a caller; null without such a list.</summary>
    public long? OldestLastingRevision { get; init; }

    /// <summary>The time of that revision.</summary>
    public long? OldestLastingUnixMs { get; init; }

    /// <summary>The time of the newest outage that may be missing for lack of names; null for none.</summary>
    public long? NamesDroppedUnixMs { get; init; }

    private string OpenOutage { get; init; } = "";

    // Whether the request leaves out everything before the kept history anyway.
    private bool IsComplete { get; init; }

    /// <summary>Creates the report from a request and its response.</summary>
    public static HistoryReport Of(GetHistoryRequest request, GetHistoryResponse response) =>
        new([.. response.Entries.Select(CreateRow)], response.More)
        {
            OldestRevision = response.OldestRevision,
            OldestUnixMs = response.OldestUnixMs,
            OldestLastingRevision = NullIfZero(response.OldestLastingRevision),
            OldestLastingUnixMs = NullIfZero(response.OldestLastingUnixMs),
            NamesDroppedUnixMs = NullIfZero(response.NamesDroppedUnixMs),
            OpenOutage = response.OpenOutage,
            IsComplete =
                request.AfterRevision >= response.OldestRevision || request.SinceUnixMs > response.OldestUnixMs,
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
        foreach (var note in ListNotes())
        {
            console.WriteLine(note);
        }
    }

    private static HistoryRow CreateRow(HistoryEntry entry) => new(
        entry.Revision, entry.UnixMs, entry.Subject, entry.WorkerId, entry.ShardId, entry.Collection, entry.Text,
        entry.By)
    {
        Outages = [.. entry.Outages.Select(CreateRow)],
    };

    private static OutageRow CreateRow(CollectionOutage outage) => new(
        outage.Collection, outage.SinceUnixMs, NullIfZero(outage.UntilUnixMs), outage.ReadsFail, [.. outage.WorkerIds]);

    private static string FormatBeginning(long revision, long unixMs) =>
        $"revision {Display.Format(revision)} ({Display.FormatTime(unixMs)})";

    private IEnumerable<string> ListNotes()
    {
        if (OpenOutage.Length > 0)
        {
            yield return OpenOutage;
        }

        if (Entries.Any(entry => !entry.Outages.IsEmpty))
        {
            yield return "-o json lists all collections of an outage.";
        }

        if (NamesDroppedUnixMs is { } droppedUnixMs)
        {
            yield return $"Outages up to {Display.FormatTime(droppedUnixMs)} may be missing, because names were "
                + "dropped. --subject outage alone lists them.";
        }

        if (More)
        {
            yield return "There are older entries: increase --limit to see them.";
            yield break;
        }

        if (IsComplete)
        {
            yield break;
        }

        // The state does not record whether entries were dropped, so this says where a list begins even if none were.
        yield return $"The kept history begins at {FormatBeginning(OldestRevision, OldestUnixMs)}. "
            + "The setting history_kept limits its length.";
        if (OldestLastingRevision is { } revision)
        {
            yield return "Outages and callers' changes are kept apart, and are complete from "
                + $"{FormatBeginning(revision, OldestLastingUnixMs ?? 0)}.";
        }
    }

    /// <summary>One entry. Fields that do not apply to the entry are 0 or empty.</summary>
    internal sealed record HistoryRow(
        long Revision, long UnixMs, string Subject, ulong WorkerId, ulong ShardId, string Collection, string Text,
        string By)
    {
        /// <summary>The collections of an outage's entry.</summary>
        public ImmutableArray<OutageRow> Outages { get; init; } = [];
    }

    /// <summary>One collection of an outage's entry. Only the entry of the end has the time of the end.</summary>
    internal sealed record OutageRow(
        string Collection, long SinceUnixMs, long? UntilUnixMs, bool ReadsFail, ImmutableArray<ulong> WorkerIds);
}
