using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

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

    /// <summary>Whether <see cref="Collection"/> may be a part of the name, in any case.</summary>
    public bool IsPartOfName { get; init; }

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
    public IEnumerable<HistoryEntry> Run(PlacementSnapshot state)
    {
        var collectionOfShard = ShardId == 0 ? null : FindCollectionOfShard(state);
        var entries = FindInRange(state).Where(MatchesCaller).Select(entry => entry.Outages is { } outages
            ? NarrowOutages(entry, outages, collectionOfShard)
            : Match(entry, state));
        return entries.OfType<HistoryEntry>();
    }

    /// <summary>Finds the newest outage that might match, but cannot say so because its names were dropped.</summary>
    public HistoryEntry? FindNamelessOutage(PlacementSnapshot state)
    {
        var needsNames = WorkerId is not null || Collection.Length > 0 || ShardId != 0;
        if (!needsNames || By.Length > 0)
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
            : !IsOpen(outage, state) || !Overlaps(GetFirstMoment(entry, outage), long.MaxValue));
        return spanning.IsEmpty ? null : entry with { Outages = spanning };
    }

    // Only an entry that may begin an outage stands for the time before it was written.
    private static long GetFirstMoment(HistoryEntry entry, CollectionOutage outage) =>
        entry.Text.Code is MessageCode.MajorityLost or MessageCode.LastRouteLost ? outage.SinceUnixMs : entry.UnixMs;

    private static bool IsOpen(CollectionOutage outage, PlacementSnapshot state) =>
        state.OpenOutages.GetValueOrDefault(outage.Name)?.SinceUnixMs == outage.SinceUnixMs;

    private bool MatchesCaller(HistoryEntry entry) => (entry.By ?? "").Contains(By, StringComparison.OrdinalIgnoreCase);

    // A shard that is gone is still named in the history.
    private string? FindCollectionOfShard(PlacementSnapshot state) => state.FindShard(ShardId)?.Collection
        ?? MergedHistory.NewestFirst(state)
            .FirstOrDefault(entry => entry.Collection.Length > 0 && EventSubjects.ConcernsShard(entry, ShardId))
            ?.Collection;

    private HistoryEntry? NarrowOutages(
        HistoryEntry entry, ImmutableArray<CollectionOutage> outages, string? collectionOfShard)
    {
        var matching = outages.RemoveAll(outage => !MatchesName(outage.Name)
            || (WorkerId is { } id && !outage.WorkerIds.Contains(id))
            || (ShardId != 0 && !HasShard(outage, collectionOfShard)));
        return matching.IsEmpty ? null : entry with { Outages = matching };
    }

    private bool HasShard(CollectionOutage outage, string? collectionOfShard) =>
        outage.ShardIds?.Contains(ShardId) == true || (outage.Name == collectionOfShard && outage.MayConcern(ShardId));

    private HistoryEntry? Match(HistoryEntry entry, PlacementSnapshot state)
    {
        var matchesCollection = MatchesName(entry.Collection) || EventSubjects.FindScrubbedShards(entry)
            .Any(id => state.FindShard(id) is { } shard && MatchesName(shard.Collection));
        if (!matchesCollection
            || (WorkerId is { } workerId && !EventSubjects.ConcernsWorker(entry, workerId))
            || (ShardId != 0 && !EventSubjects.ConcernsShard(entry, ShardId)))
        {
            return null;
        }

        return EventSubjects.CreatesShard(entry, ShardId) && state.FindShard(ShardId) is { } created
            ? entry with { Remark = $"; shard {ShardId} began on {Wording.FormatWorkers(created.BootstrapMembers)}" }
            : entry;
    }

    private bool MatchesName(string name) => Collection.Length == 0
        || (IsPartOfName ? name.Contains(Collection, StringComparison.OrdinalIgnoreCase) : name == Collection);
}
