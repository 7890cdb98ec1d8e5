using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The events that a browser lacks.</summary>
/// <param name="Whole">Whether they replace the browser's events, as after a restore.</param>
/// <param name="Events">At most <see cref="MaxEvents"/> events, oldest first.</param>
internal sealed record PageHistory(bool Whole, IReadOnlyList<PageEvent> Events)
{
    /// <summary>The number of events that the page shows at a time.</summary>
    public const int MaxEvents = 500;

    /// <summary>Finds what the history has gained since the state that a browser got last.</summary>
    public static PageHistory Between(PlacementSnapshot sent, PlacementSnapshot current)
    {
        var isWhole = !Continues(sent.History, current.History)
            || !Continues(sent.LastingHistory, current.LastingHistory);
        var entries = MergedHistory.NewestFirst(current).TakeWhile(entry => isWhole || entry.Revision > sent.Revision);
        return new PageHistory(isWhole, [.. entries.Take(MaxEvents).Select(PageEvent.Of).Reverse()]);
    }

    // Revisions cannot show that, because a restore replaces them.
    private static bool Continues(HistoryLedger sent, HistoryLedger current) =>
        sent.Count == 0 || current.Entries.FindLastIndex(entry => ReferenceEquals(entry, sent.Entries[^1])) >= 0;
}
