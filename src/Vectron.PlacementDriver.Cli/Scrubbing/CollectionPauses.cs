using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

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

    /// <summary>Records a break, and pauses the search's collection if an ordinary restart is unlikely.</summary>
    /// <param name="search">The search that broke.</param>
    /// <param name="hasBrokenTwice">Whether the very same search has broken before.</param>
    public void AddBreak(CopySearch search, bool hasBrokenTwice)
    {
        var collection = search.Shard.Collection;
        recentBreaks.RemoveAll(each => time.GetElapsedTime(each.Timestamp) > BreakWindow);
        recentBreaks.Add((collection, time.GetTimestamp()));
        var breaksInCollection = recentBreaks.Count(each => each.Collection == collection);
        if (hasBrokenTwice || breaksInCollection >= MaxBreaks)
        {
            pauses.Add((search, time.GetTimestamp()));
        }
    }

    /// <summary>Ends the pauses that are over.</summary>
    public void RemoveExpired() => pauses.RemoveAll(pause => time.GetElapsedTime(pause.Timestamp) >= PauseLength);
}
