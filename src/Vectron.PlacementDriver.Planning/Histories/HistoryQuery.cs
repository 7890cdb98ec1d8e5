using Vectron.PlacementDriver.StateMachine.History;

namespace Vectron.PlacementDriver.Planning.Histories;

/// <summary>Selects events of the history. A criterion that is 0, empty or null matches every event.</summary>
public sealed record HistoryQuery
{
    /// <summary>The worker that the event concerns.</summary>
    public ulong? WorkerId { get; init; }

    /// <summary>The shard that the event concerns.</summary>
    public ulong ShardId { get; init; }

    /// <summary>The collection that the event concerns.</summary>
    public string Collection { get; init; } = "";

    /// <summary>The subject of the event.</summary>
    public HistorySubject? Subject { get; init; }

    /// <summary>A revision before the event's.</summary>
    public long AfterRevision { get; init; }

    /// <summary>The earliest time, by the cluster clock.</summary>
    public long SinceUnixMs { get; init; }

    /// <summary>The latest time, by the cluster clock.</summary>
    public long UntilUnixMs { get; init; }

    /// <summary>A part of the caller's name, in any case.</summary>
    public string By { get; init; } = "";

    /// <summary>
    /// Returns the matching events, newest first. An outage's entry keeps only the collections that match.
    /// </summary>
    public IEnumerable<HistoryEntry> Run(PlacementSnapshot state) =>
        FindInRange(state).Where(MatchesCaller).Select(Narrow).OfType<HistoryEntry>();

    /// <summary>Finds the newest outage that might match, but cannot say so because its names were dropped.</summary>
    public HistoryEntry? FindNamelessOutage(PlacementSnapshot state)
    {
        var needsNames = WorkerId is not null || Collection.Length > 0;
        if (!needsNames || ShardId != 0 || By.Length > 0)
        {
            return null;
        }

        return FindInRange(state).FirstOrDefault(entry => entry.Subject == HistorySubject.Outage && LacksNames(entry));
    }

    private bool LacksNames(HistoryEntry entry) =>
        entry.Outages is not { } outages
        || (WorkerId is not null && outages.Any(outage => outage.WorkerIds.Length == CollectionOutage.MaxWorkers));

    private IEnumerable<HistoryEntry> FindInRange(PlacementSnapshot state) => MergedHistory.NewestFirst(state)
        .TakeWhile(entry => entry.Revision > AfterRevision)
        .Where(entry => entry.UnixMs >= SinceUnixMs && (UntilUnixMs == 0 || entry.UnixMs <= UntilUnixMs))
        .Where(entry => Subject is null || entry.Subject == Subject);

    private bool MatchesCaller(HistoryEntry entry) => (entry.By ?? "").Contains(By, StringComparison.OrdinalIgnoreCase);

    // Returns null if the entry does not match.
    private HistoryEntry? Narrow(HistoryEntry entry)
    {
        if (ShardId != 0 && entry.ShardId != ShardId)
        {
            return null;
        }

        if (WorkerId is null && Collection.Length == 0)
        {
            return entry;
        }

        if (entry.Outages is not { } outages)
        {
            return (WorkerId is null || entry.WorkerId == WorkerId) && MatchesName(entry.Collection) ? entry : null;
        }

        var matching = outages.RemoveAll(
            outage => !MatchesName(outage.Name) || (WorkerId is { } id && !outage.WorkerIds.Contains(id)));
        return matching.IsEmpty ? null : entry with { Outages = matching };
    }

    private bool MatchesName(string name) => Collection.Length == 0 || name == Collection;
}
