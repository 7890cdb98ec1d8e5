using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Pauses the scrub of a collection for a day if its searches seem to crash workers.</summary>
internal sealed class CollectionPauses(TimeProvider time)
{
    private const int MaxBreaks = 3;

    private static readonly TimeSpan BreakWindow = TimeSpan.FromHours(1);
    private static readonly TimeSpan PauseLength = TimeSpan.FromDays(1);

    private readonly List<(string Collection, long Timestamp)> recentBreaks = [];
    private readonly List<(CopySearch Cause, long Timestamp)> pauses = [];

    /// <summary>The searches whose breaks began the current pauses.</summary>
    public IEnumerable<CopySearch> Causes => pauses.Select(pause => pause.Cause);

    /// <summary>The names of the paused collections.</summary>
    public ImmutableHashSet<string> Names => [.. Causes.Select(search => search.Shard.Collection)];

    /// <summary>
    /// Whether all searches are paused, which happens once two collections are paused. Other collections then probably
    /// have the same fault, and detecting it would cost at least two more crashes per collection.
    /// </summary>
    public bool PausesAll => Names.Count > 1;

    /// <summary>Whether a collection must not be searched.</summary>
    public bool IsPaused(string collection) => PausesAll || Names.Contains(collection);

    /// <summary>
    /// Records the first break of a search. That may be an ordinary restart, so the collection is paused only if it has
    /// had several breaks within an hour.
    /// </summary>
    public void AddBreakAndPauseIfFrequent(CopySearch search)
    {
        AddRecentBreak(search);
        var breaksInCollection = recentBreaks.Count(each => each.Collection == search.Shard.Collection);
        if (breaksInCollection >= MaxBreaks)
        {
            pauses.Add((search, time.GetTimestamp()));
        }
    }

    /// <summary>Records the second break of the very same search, and pauses its collection.</summary>
    public void AddBreakAndPause(CopySearch search)
    {
        AddRecentBreak(search);
        pauses.Add((search, time.GetTimestamp()));
    }

    /// <summary>Ends the pauses that are over.</summary>
    public void RemoveExpired() => pauses.RemoveAll(pause => time.GetElapsedTime(pause.Timestamp) >= PauseLength);

    private void AddRecentBreak(CopySearch search)
    {
        recentBreaks.RemoveAll(each => time.GetElapsedTime(each.Timestamp) > BreakWindow);
        recentBreaks.Add((search.Shard.Collection, time.GetTimestamp()));
    }
}
