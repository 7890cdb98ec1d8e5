using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>
/// Stores the leader's verdict on the outages of collections, as one entry of the history. It judges no health, and
/// leaves out each collection for which the change is already on record.
/// </summary>
/// <param name="Change">What has happened to the collections.</param>
/// <param name="Collections">The collections, of at most <see cref="MaxBytes"/> bytes together.</param>
public sealed record RecordOutage(OutageChange Change, ImmutableArray<AffectedCollection> Collections) : Command
{
    internal const int MaxBytes = 1 << 20;

    /// <inheritdoc/>
    public override string? Validate()
    {
        if (!Enum.IsDefined(Change))
        {
            return "kind of outage is unknown";
        }

        if (Collections.IsDefaultOrEmpty || Collections.Any(each => each is not { WorkerIds.IsDefault: false }))
        {
            return "collections are required";
        }

        if (Collections.Any(each => each.WorkerIds.Length > CollectionOutage.MaxWorkers))
        {
            return InvariantText.Of($"a collection may name at most {CollectionOutage.MaxWorkers} workers");
        }

        var bytes = Collections.Sum(each => (long)each.CountBytes());
        return bytes > MaxBytes
            ? InvariantText.Of($"collections have {bytes} bytes, at most {MaxBytes} are allowed")
            : null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        Collections.Any(each => each is not { SinceUnixMs: null, ShardIds: null })
            ? Level14.DetailedHistory
            : Level13.LastingHistory;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + Collections.Sum(each => each.CountBytes());

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var changed = ImmutableArray.CreateBuilder<CollectionOutage>();
        foreach (var collection in Collections.OrderBy(each => each.Name, StringComparer.Ordinal))
        {
            var outage = Change is OutageChange.Ended or OutageChange.Deleted
                ? draft.RemoveOutage(collection.Name)
                : Store(draft, collection);
            if (outage is not null)
            {
                changed.Add(outage);
            }
        }

        if (changed.Count > 0)
        {
            var outages = changed.ToImmutable();
            draft.AddOutageEntry(Describe(outages, draft.ClockUnixMs), outages, OutagePlace.Find(draft, outages));
        }

        return CommandOutcome.Accepted();
    }

    // Returns null if nothing has changed.
    private CollectionOutage? Store(PlacementDraft draft, AffectedCollection collection)
    {
        var known = draft.OpenOutages.GetValueOrDefault(collection.Name);
        var mayBegin = Change is OutageChange.MajorityLost or OutageChange.RouteLost;
        if (draft.FindCollection(collection.Name) is not { } stored || (known is null && !mayBegin))
        {
            return null;
        }

        var readsFail = Change == OutageChange.Spread ? known!.ReadsFail : Change == OutageChange.RouteLost;
        var workerIds = (known?.WorkerIds ?? []).Union(collection.WorkerIds).Take(CollectionOutage.MaxWorkers);
        var sinceUnixMs = Math.Min(collection.SinceUnixMs ?? long.MaxValue, draft.ClockUnixMs);
        var shardIds = (known?.ShardIds ?? []).Union(collection.ShardIds ?? []).Take(CollectionOutage.MaxShards);
        var outage = new CollectionOutage(
            stored.Name,
            known?.SinceUnixMs ?? Math.Max(sinceUnixMs, stored.CreatedUnixMs),
            readsFail,
            [.. workerIds.Order()])
        {
            // An outage from an earlier level does not know its first shards.
            ShardIds = collection.ShardIds is null || known is { ShardIds: null } ? null : [.. shardIds.Order()],
        };
        if (known?.ReadsFail == readsFail && known.WorkerIds.Length == outage.WorkerIds.Length)
        {
            return null;
        }

        draft.Put(outage);
        return outage;
    }

    // The message has only counts, so that its size does not depend on the outage.
    private CodedMessage Describe(ImmutableArray<CollectionOutage> outages, long nowUnixMs)
    {
        var code = Change switch
        {
            OutageChange.Deleted => MessageCode.OutageEndedByDeletion,
            OutageChange.MajorityLost => MessageCode.MajorityLost,
            OutageChange.RouteLost => MessageCode.LastRouteLost,
            OutageChange.Spread => MessageCode.OutageSpread,
            OutageChange.RouteRegained => MessageCode.RouteRegained,
            _ => MessageCode.OutageEnded,
        };
        var collections = MessageCode.OutageCollections.With(outages.Length);
        var workers = MessageCode.OutageWorkers.With(outages.SelectMany(each => each.WorkerIds).Distinct().Count());
        if (Change is not (OutageChange.Ended or OutageChange.Deleted))
        {
            return code.With(collections, workers);
        }

        var longestSeconds = (nowUnixMs - outages.Min(each => each.SinceUnixMs)) / 1_000;
        return code.With(collections, workers, MessageCode.OutageLength.With(longestSeconds));
    }
}
