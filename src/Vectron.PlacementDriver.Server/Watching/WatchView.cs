using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Defines which objects a watcher sees, and which fields of each object.</summary>
/// <param name="Kind">Whether the watcher sees the whole state or only the routes.</param>
/// <param name="Collection">Limits the view to this collection; empty for all collections.</param>
/// <param name="WorkerId">Limits the view to this worker; 0 for all workers.</param>
internal sealed record WatchView(WatchKind Kind, string Collection = "", ulong WorkerId = 0)
{
    private const int ObjectsPerPart = 2_000;

    /// <summary>Whether the view is limited to a collection or a worker.</summary>
    public bool IsFiltered => !ShowsAllCollections || !ShowsAllWorkers;

    /// <summary>Whether snapshots include each shard's health. Routes never do.</summary>
    public bool ShowsHealth { get; init; }

    /// <summary>Whether snapshots with health only count the shards with which nothing is wrong.</summary>
    public bool SkipsSoundShards { get; init; }

    /// <summary>Whether snapshots include the sizes of collections and shards. Routes never do.</summary>
    public bool ShowsSizes { get; init; }

    /// <summary>Whether snapshots include the rules of collections. Routes never do.</summary>
    public bool ShowsRules { get; init; }

    /// <summary>Whether the driver's nodes and settings are left out, because the watcher may not read them.</summary>
    public bool HidesDriver { get; init; }

    private bool ShowsDriver => !ShowsOnlyRoutes && !HidesDriver;

    private bool ShowsOnlyRoutes => Kind != WatchKind.Everything;

    private bool ShowsAllCollections => Collection.Length == 0;

    private bool ShowsAllWorkers => WorkerId == 0;

    /// <summary>Splits the visible state into one or more parts of bounded size.</summary>
    public IEnumerable<SnapshotPart> GetSnapshotParts(PlacementSnapshot snapshot)
    {
        var health = ShowsHealth && !ShowsOnlyRoutes ? new ShardHealthDescriber(snapshot) : null;
        var hasSizes = ShowsSizes && !ShowsOnlyRoutes && DataSize.IsAnyReported(snapshot);
        StateView Complete(StateView part) => hasSizes ? AddSizes(part, snapshot) : part;
        var skipped = new SkippedShards();
        var listedShards = FindCandidateShards(snapshot).Where(ShowsShard);
        if (SkipsSoundShards && health is not null)
        {
            listedShards = skipped.Skip(listedShards, health.IsSound);
        }

        foreach (var workers in snapshot.Workers.Values.Where(ShowsWorker).Chunk(ObjectsPerPart))
        {
            yield return new SnapshotPart(() => Complete(BuildPart(workers, skipped)));
        }

        foreach (var collections in FindVisibleCollections(snapshot).Chunk(ObjectsPerPart))
        {
            yield return new SnapshotPart(() => Complete(BuildPart(collections, skipped, snapshot)));
        }

        var toShardView = ChooseShardConversion(snapshot, health);
        foreach (var shards in listedShards.Chunk(ObjectsPerPart))
        {
            yield return new SnapshotPart(
                () => Complete(new StateView { Shards = { ToVisibleMessages(shards, toShardView) } }));
        }

        // The last part is returned even if it is empty, so that every snapshot has a part.
        yield return new SnapshotPart(() => BuildLastPart(snapshot), IsLast: true);
    }

    /// <summary>Returns a log entry's changes that are visible in this view; null if there are none.</summary>
    public StateView? GetChanges(FeedStep step)
    {
        var changes = step.Changes;
        var view = new StateView();
        var workerChanges = changes.Workers.Select(IgnoreHeartbeatFields).ToImmutableArray();
        AddChanges(workerChanges, ToWorkerView, view.Workers, removed => view.RemovedWorkerIds.Add(removed.Id));
        AddChanges(
            changes.Collections,
            ToCollectionView,
            view.Collections,
            removed => view.RemovedCollections.Add(removed.Name));
        if (ShowsOnlyRoutes)
        {
            AddChanges(
                step.ChangedRoutes, ToRouteView, view.Shards, removed => view.RemovedShardIds.Add(removed.Shard.Id));
        }
        else
        {
            AddChanges(changes.Shards, ToShardView, view.Shards, removed => view.RemovedShardIds.Add(removed.Id));
        }

        if (ShowsDriver)
        {
            AddChanges(changes.Peers, StateMessages.Of, view.Nodes, removed => view.RemovedNodeIds.Add(removed.NodeId));
            if (step.NewSettings is { } newSettings)
            {
                view.Settings.Add(newSettings);
            }
        }

        var isEmpty = view.CalculateSize() == 0;
        return isEmpty ? null : view;
    }

    // toMessage returns null for an object that this view does not show.
    private static IEnumerable<TMessage> ToVisibleMessages<T, TMessage>(
        IEnumerable<T> items, Func<T, TMessage?> toMessage)
        where TMessage : class
    {
        foreach (var item in items)
        {
            if (toMessage(item) is { } message)
            {
                yield return message;
            }
        }
    }

    private IEnumerable<StateMachine.Collections.Collection> FindVisibleCollections(PlacementSnapshot snapshot)
    {
        if (ShowsAllCollections)
        {
            return snapshot.Collections.Values;
        }

        return snapshot.FindCollection(Collection) is { } collection ? [collection] : [];
    }

    // The result is in order of id, and includes every shard that this view shows.
    private IEnumerable<Shard> FindCandidateShards(PlacementSnapshot snapshot)
    {
        if (!IsFiltered)
        {
            return snapshot.Shards.Values;
        }

        var ids = ShowsAllWorkers ? FindCandidatesOfCollection(snapshot) : snapshot.FindWorker(WorkerId)?.Shards ?? [];
        return ids.Select(snapshot.FindShard).OfType<Shard>();
    }

    // A collection's routes lack the shards that are still forming, and those that are retiring.
    private ImmutableSortedSet<ulong> FindCandidatesOfCollection(PlacementSnapshot snapshot) =>
    [
        .. snapshot.FindCollection(Collection)?.Routes.ShardIds ?? [],
        .. snapshot.Reshapes.Values.SelectMany(reshape => reshape.Origins.Concat(reshape.Successors)),
        .. snapshot.Workers.Values.SelectMany(worker => worker.RetiringShards),
    ];

    private StateView BuildPart(Worker[] workers, SkippedShards skipped)
    {
        var part = new StateView { Workers = { ToVisibleMessages(workers, ToWorkerView) } };
        foreach (var worker in part.Workers)
        {
            worker.SkippedLeads = skipped.CountLedBy(worker.WorkerId);
        }

        return part;
    }

    private StateView BuildPart(
        StateMachine.Collections.Collection[] collections, SkippedShards skipped, PlacementSnapshot snapshot)
    {
        var part = new StateView { Collections = { ToVisibleMessages(collections, ToCollectionView) } };
        foreach (var collection in part.Collections)
        {
            collection.SkippedShards = skipped.CountOf(collection.Name);
            if (ShowsRules && !ShowsOnlyRoutes)
            {
                collection.Rules = StateMessages.RulesOf(snapshot.Collections[collection.Name]);
            }
        }

        return part;
    }

    private static StateView AddSizes(StateView part, PlacementSnapshot snapshot)
    {
        foreach (var worker in part.Workers)
        {
            worker.Size = StateMessages.Of(WorkerSize.Of(snapshot, snapshot.Workers[worker.WorkerId]));
        }

        foreach (var collection in part.Collections)
        {
            collection.Size = StateMessages.Of(DataSize.Of(snapshot, snapshot.Collections[collection.Name]));
        }

        foreach (var shard in part.Shards)
        {
            shard.Size = StateMessages.Of(DataSize.Of(snapshot, snapshot.Shards[shard.ShardId]));
        }

        return part;
    }

    private StateView BuildLastPart(PlacementSnapshot snapshot)
    {
        var lastPart = new StateView();
        if (ShowsDriver)
        {
            lastPart.Nodes.AddRange(snapshot.Peers.Values.Select(StateMessages.Of));
            lastPart.Settings.Add(StateMessages.SettingsOf(snapshot));
        }

        return lastPart;
    }

    private Func<Shard, ShardView?> ChooseShardConversion(PlacementSnapshot snapshot, ShardHealthDescriber? health)
    {
        if (ShowsOnlyRoutes)
        {
            return shard => ToRouteView(ShardRouter.GetRoute(snapshot, shard));
        }

        if (health is null)
        {
            return ToShardView;
        }

        return shard => ToShardViewWithHealth(shard, health);
    }

    // Compares the messages, not the objects, so that nothing is sent for a change that the watcher cannot see.
    private static void AddChanges<T, TMessage>(
        ImmutableArray<EntityChange<T>> changes,
        Func<T, TMessage?> toMessage,
        ICollection<TMessage> changedMessages,
        Action<T> onRemoved)
        where T : class
        where TMessage : class, IEquatable<TMessage>
    {
        foreach (var (before, after) in changes)
        {
            var oldMessage = before is null ? null : toMessage(before);
            var newMessage = after is null ? null : toMessage(after);
            var hasLeftView = oldMessage is not null && newMessage is null;
            if (hasLeftView)
            {
                onRemoved(before!);
            }
            else if (newMessage is not null && !newMessage.Equals(oldMessage))
            {
                changedMessages.Add(newMessage);
            }
        }
    }

    // The heartbeat time and the load are sent along with other changes, but do not count as changes on their own.
    // Copying their new values into the old worker hides them from the comparison.
    private static EntityChange<Worker> IgnoreHeartbeatFields(EntityChange<Worker> change)
    {
        var (before, after) = change;
        if (before is null || after is null)
        {
            return change;
        }

        var beforeWithNewHeartbeat = before with { LastHeartbeatUnixMs = after.LastHeartbeatUnixMs, Load = after.Load };
        return new EntityChange<Worker>(beforeWithNewHeartbeat, after);
    }

    private WorkerView? ToWorkerView(Worker worker)
    {
        if (!ShowsWorker(worker))
        {
            return null;
        }

        return ShowsOnlyRoutes ? StateMessages.ToRouteView(worker) : StateMessages.Of(worker);
    }

    private CollectionView? ToCollectionView(StateMachine.Collections.Collection collection) =>
        ShowsCollection(collection.Name) ? StateMessages.Of(collection) : null;

    private ShardView? ToShardView(Shard shard) => ShowsShard(shard) ? StateMessages.Of(shard) : null;

    private ShardView? ToShardViewWithHealth(Shard shard, ShardHealthDescriber health)
    {
        var view = ToShardView(shard);
        if (view is not null)
        {
            view.Health = health.Describe(shard);
        }

        return view;
    }

    private ShardView? ToRouteView(ShardStatus route)
    {
        if (route.Shard.Retiring || route.Shard.IsForming)
        {
            return null;
        }

        return ShowsShard(route.Shard) ? StateMessages.ToRouteView(route) : null;
    }

    private bool ShowsWorker(Worker worker) => ShowsAllWorkers || worker.Id == WorkerId;

    private bool ShowsCollection(string name) => ShowsAllCollections || name == Collection;

    private bool ShowsShard(Shard shard)
    {
        if (!ShowsCollection(shard.Collection))
        {
            return false;
        }

        return ShowsAllWorkers || shard.Replicas.Contains(WorkerId);
    }

    /// <summary>A part of a snapshot.</summary>
    /// <param name="Build">Builds its message, which is far larger than the part.</param>
    /// <param name="IsLast">Whether no part follows.</param>
    public sealed record SnapshotPart(Func<StateView> Build, bool IsLast = false);
}
