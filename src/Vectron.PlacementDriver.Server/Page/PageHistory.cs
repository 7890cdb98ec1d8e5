using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The events that a browser lacks.</summary>
/// <param name="Whole">Whether they replace the browser's events, as after a restore.</param>
/// <param name="Events">At most <see cref="MaxEvents"/> events, oldest first.</param>
internal sealed record PageHistory(bool Whole, IReadOnlyList<PageEvent> Events)
{
    /// <summary>The number of events that the page shows.</summary>
    public const int MaxEvents = 500;

    /// <summary>Finds what both histories have gained since the state that a browser got last.</summary>
    public static PageHistory Between(PlacementSnapshot sent, PlacementSnapshot current)
    {
        var (entries, settings) = (current.History.Entries, current.SettingsHistory);
        if (CountNew(sent.History.Entries, entries) is { } entryCount
            && CountNew(sent.SettingsHistory, settings) is { } settingsCount)
        {
            return new PageHistory(Whole: false, Merge(current, entryCount, settingsCount));
        }

        return new PageHistory(Whole: true, Merge(current, entries.Count, settings.Count));
    }

    // Returns null unless the list continues the sent one. Revisions cannot show that, because a restore replaces them.
    private static int? CountNew<T>(ImmutableList<T> sent, ImmutableList<T> current)
        where T : class
    {
        if (sent.IsEmpty)
        {
            return current.Count;
        }

        var position = current.FindLastIndex(item => ReferenceEquals(item, sent[^1]));
        return position < 0 ? null : current.Count - position - 1;
    }

    private static PageEvent[] Merge(PlacementSnapshot state, int entryCount, int settingsCount)
    {
        var entries = state.History.Entries.TakeLast(Math.Min(entryCount, MaxEvents)).Select(PageEvent.Of);
        var settings = state.SettingsHistory.TakeLast(settingsCount).Select(PageEvent.Of);
        return [.. entries.Concat(settings).OrderBy(each => each.Revision).TakeLast(MaxEvents)];
    }
}
