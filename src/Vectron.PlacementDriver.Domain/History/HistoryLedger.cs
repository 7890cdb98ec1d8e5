using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.History;

/// <summary>The most recent events, limited in number. Immutable.</summary>
/// <remarks>
/// Part of the replicated state: decisions and their reasons survive restarts and leader changes, and every node shows
/// the same history.
/// </remarks>
public sealed record HistoryLedger
{
    /// <summary>A ledger without entries.</summary>
    public static HistoryLedger Empty { get; } = new();

    /// <summary>Oldest first.</summary>
    public ImmutableQueue<HistoryEntry> Entries { get; private init; } = [];

    /// <summary>The number of entries.</summary>
    public int Count { get; private init; }

    /// <summary>Creates a ledger from entries, oldest first.</summary>
    public static HistoryLedger Of(IReadOnlyCollection<HistoryEntry> entries) =>
        new() { Entries = ImmutableQueue.CreateRange(entries), Count = entries.Count };

    /// <summary>Adds an entry, and keeps only the newest <paramref name="maxEntries"/> entries.</summary>
    internal HistoryLedger Add(HistoryEntry entry, int maxEntries)
    {
        var (entries, count) = (Entries.Enqueue(entry), Count + 1);
        for (; count > maxEntries; count--)
        {
            entries = entries.Dequeue();
        }

        return new HistoryLedger { Entries = entries, Count = count };
    }
}
