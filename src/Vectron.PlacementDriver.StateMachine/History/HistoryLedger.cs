using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>A bounded list of the cluster's most recent events. Immutable.</summary>
/// <remarks>
/// The ledger is part of the replicated state, so it survives restarts and leader changes, and every node shows the
/// same history.
/// </remarks>
public sealed record HistoryLedger
{
    /// <summary>A ledger without entries.</summary>
    public static HistoryLedger Empty { get; } = new();

    /// <summary>The entries, oldest first.</summary>
    /// <remarks>
    /// Old and new versions of this list share their memory. With an <c>ImmutableQueue</c>, every old state that is
    /// still in use could keep a full copy of the history alive.
    /// </remarks>
    public ImmutableList<HistoryEntry> Entries { get; private init; } = [];

    /// <summary>The number of entries.</summary>
    public int Count => Entries.Count;

    /// <summary>The estimated heap of the entries. It follows from them, and is not stored.</summary>
    public long EstimatedBytes { get; private init; }

    /// <summary>Creates a ledger from entries, oldest first.</summary>
    public static HistoryLedger Of(IReadOnlyCollection<HistoryEntry> entries) =>
        new() { Entries = [.. entries], EstimatedBytes = entries.Sum(HistoryEntrySize.Of) };

    /// <summary>Returns the ledger without the entries after a revision.</summary>
    public HistoryLedger UpTo(long revision) => Of(Entries.RemoveAll(entry => entry.Revision > revision));

    /// <summary>Adds an entry, and keeps only the newest <paramref name="maxEntries"/> entries.</summary>
    internal HistoryLedger Add(HistoryEntry entry, int maxEntries)
    {
        var entries = Entries.Add(entry);
        var excessCount = Math.Max(0, entries.Count - maxEntries);
        var bytes = EstimatedBytes + HistoryEntrySize.Of(entry);
        for (var i = 0; i < excessCount; i++)
        {
            bytes -= HistoryEntrySize.Of(entries[i]);
        }

        return new HistoryLedger { Entries = entries.RemoveRange(0, excessCount), EstimatedBytes = bytes };
    }
}
