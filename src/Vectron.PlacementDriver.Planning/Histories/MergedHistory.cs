using Vectron.PlacementDriver.StateMachine.History;

namespace Vectron.PlacementDriver.Planning.Histories;

/// <summary>Shows both lists of the history, and the history of the settings, as one.</summary>
public static class MergedHistory
{
    /// <summary>Returns each event once, newest first. Reads no further than the caller does.</summary>
    public static IEnumerable<HistoryEntry> NewestFirst(PlacementSnapshot state)
    {
        // Changes of settings from before feature level 13 are in neither list.
        var settings = Backwards(state.SettingsHistory).Select(revision => revision.ToHistoryEntry());
        return Merge(Merge(Backwards(state.History.Entries), Backwards(state.LastingHistory.Entries)), settings);
    }

    /// <summary>Counts the events that would be gone if each list kept only its newest entries.</summary>
    internal static int CountLost(PlacementSnapshot state, int keptCount)
    {
        var shortened = state with
        {
            History = HistoryLedger.Of([.. state.History.Entries.TakeLast(keptCount)]),
            LastingHistory = HistoryLedger.Of([.. state.LastingHistory.Entries.TakeLast(keptCount)]),
        };
        return NewestFirst(state).Count() - NewestFirst(shortened).Count();
    }

    private static IEnumerable<T> Backwards<T>(IReadOnlyList<T> items)
    {
        for (var i = items.Count - 1; i >= 0; i--)
        {
            yield return items[i];
        }
    }

    // Of an event that both have, this returns the second's entry, which has the collections of an outage.
    private static IEnumerable<HistoryEntry> Merge(IEnumerable<HistoryEntry> first, IEnumerable<HistoryEntry> second)
    {
        using var others = second.GetEnumerator();
        var hasOther = others.MoveNext();
        foreach (var entry in first)
        {
            for (; hasOther && others.Current.Revision > entry.Revision; hasOther = others.MoveNext())
            {
                yield return others.Current;
            }

            var isInBoth = hasOther && IsSameEvent(entry, others.Current);
            yield return isInBoth ? others.Current : entry;
            hasOther = isInBoth ? others.MoveNext() : hasOther;
        }

        for (; hasOther; hasOther = others.MoveNext())
        {
            yield return others.Current;
        }
    }

    private static bool IsSameEvent(HistoryEntry one, HistoryEntry other) =>
        one.Revision == other.Revision && one.Text.Equals(other.Text);
}
