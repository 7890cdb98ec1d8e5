using System.Collections.Immutable;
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
    /// Returns the matching events, newest first. An outage's entry keeps only the collections that match. A query
    /// for outages also finds those that span its time range, and so have no entry within it.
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
        .Where(entry => Subject is null || entry.Subject == Subject)
        .Select(entry => Overlaps(entry.UnixMs, entry.UnixMs) ? entry : KeepSpanningOutages(entry, state))
        .OfType<HistoryEntry>();

    private bool Overlaps(long fromUnixMs, long toUnixMs) =>
        toUnixMs >= SinceUnixMs && (UntilUnixMs == 0 || fromUnixMs <= UntilUnixMs);

    // Only an outage's last entry knows its end. One that is still open has none.
    private HistoryEntry? KeepSpanningOutages(HistoryEntry entry, PlacementSnapshot state)
    {
        if (Subject != HistorySubject.Outage || entry.Outages is not { } outages)
        {
            return null;
        }

        var spanning = outages.RemoveAll(outage => EventText.EndsOutage(entry)
            ? !Overlaps(outage.SinceUnixMs, entry.UnixMs)
            : !IsOpen(outage, state) || !Overlaps(entry.UnixMs, long.MaxValue));
        return spanning.IsEmpty ? null : entry with { Outages = spanning };
    }

    private static bool IsOpen(CollectionOutage outage, PlacementSnapshot state) =>
        state.OpenOutages.GetValueOrDefault(outage.Name)?.SinceUnixMs == outage.SinceUnixMs;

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
