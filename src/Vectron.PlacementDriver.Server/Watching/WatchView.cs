using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Cluster;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Defines which objects a watcher sees, and which fields of each object.</summary>
/// <param name="Kind">Whether the watcher sees the whole state or only the routes.</param>
/// <param name="Collection">Limits the view to this collection; empty for all collections.</param>
/// <param name="WorkerId">Limits the view to this worker; 0 for all workers.</param>
internal sealed record WatchView(WatchKind Kind, string Collection = "", ulong WorkerId = 0)
{
    private const int ObjectsPerPart = 2_000;

    /// <summary>Whether the view is limited to a collection or a worker.</summary>
    public bool IsFiltered => Collection.Length > 0 || WorkerId != 0;

    /// <summary>
    /// Provides each shard's health; null if the watcher did not ask for it. Health is sent only in snapshots, and only
    /// if the watcher sees the whole state.
    /// </summary>
    public HealthReportCache? Health { get; init; }

    private bool IsFullView => Kind == WatchKind.Everything;

    /// <summary>Splits the visible state into one or more messages of bounded size.</summary>
    public IEnumerable<StateView> GetSnapshotParts(PlacementSnapshot snapshot)
    {
        var lastPart = new StateView();
        if (IsFullView)
        {
            lastPart.Nodes.AddRange(snapshot.Peers.Values.Select(StateMessages.Of));
            lastPart.Settings.Add(StateMessages.Of(snapshot.Settings));
        }

        foreach (var workers in ToMessages(snapshot.Workers.Values, ToView).Chunk(ObjectsPerPart))
        {
            yield return new StateView { Workers = { workers } };
        }

        foreach (var collections in ToMessages(snapshot.Collections.Values, ToView).Chunk(ObjectsPerPart))
        {
            yield return new StateView { Collections = { collections } };
        }

        var health = IsFullView && Health is not null ? Health.GetOrCreate(snapshot) : null;
        var shardViews = IsFullView
            ? ToMessages(snapshot.Shards.Values, shard => ToView(shard, health))
            : ToMessages(snapshot.Shards.Values, shard => ToView(ShardRouter.GetRoute(snapshot, shard)));
        foreach (var shards in shardViews.Chunk(ObjectsPerPart))
        {
            yield return new StateView { Shards = { shards } };
        }

        yield return lastPart;
    }

    /// <summary>Returns a log entry's changes that are visible in this view; null if there are none.</summary>
    public StateView? GetChanges(WatchedStep step)
    {
        var (changes, view) = (step.Changes, new StateView());
        AddChanges([.. changes.Workers.Select(IgnoreHeartbeatFields)], ToView, view.Workers, worker => view.RemovedWorkerIds.Add(worker.Id));
        AddChanges(changes.Collections, ToView, view.Collections, collection => view.RemovedCollections.Add(collection.Name));
        if (!IsFullView)
        {
            AddChanges(step.ChangedRoutes, ToView, view.Shards, route => view.RemovedShardIds.Add(route.Shard.Id));
        }
        else
        {
            AddChanges(changes.Shards, ToView, view.Shards, shard => view.RemovedShardIds.Add(shard.Id));
            AddChanges(changes.Peers, StateMessages.Of, view.Nodes, peer => view.RemovedNodeIds.Add(peer.NodeId));
            if (changes.Settings is { After: { } settings })
            {
                view.Settings.Add(StateMessages.Of(settings));
            }
        }

        return view.CalculateSize() == 0 ? null : view;
    }

    // The heartbeat time and the load are sent along with other changes, but do not count as changes on their own.
    private static EntityChange<Worker> IgnoreHeartbeatFields(EntityChange<Worker> change) => change is { Before: { } before, After: { } after }
        ? new(before with { LastHeartbeatUnixMs = after.LastHeartbeatUnixMs, Load = after.Load }, after)
        : change;

    private static IEnumerable<TMessage> ToMessages<T, TMessage>(IEnumerable<T> items, Func<T, TMessage?> toMessage)
        where TMessage : class =>
        items.Select(toMessage).Where(message => message is not null)!;

    // Compares the messages, not the objects, so that nothing is sent for a change that the watcher cannot see.
    private static void AddChanges<T, TMessage>(
        ImmutableArray<EntityChange<T>> changes, Func<T, TMessage?> toMessage, ICollection<TMessage> view, Action<T> onRemoved)
        where T : class
        where TMessage : class, IEquatable<TMessage>
    {
        foreach (var (before, after) in changes)
        {
            var old = before is null ? null : toMessage(before);
            var current = after is null ? null : toMessage(after);
            if (current is not null && !current.Equals(old))
            {
                view.Add(current);
            }
            else if (current is null && old is not null)
            {
                onRemoved(before!);
            }
        }
    }

    // Each ToView overload converts one kind of object, and returns null if this view does not show the object.
    private WorkerView? ToView(Worker worker)
    {
        if (WorkerId != 0 && worker.Id != WorkerId)
        {
            return null;
        }

        return IsFullView ? StateMessages.Of(worker) : StateMessages.ToRouteView(worker);
    }

    private CollectionView? ToView(Domain.Collections.Collection collection) =>
        Collection.Length > 0 && collection.Name != Collection ? null : StateMessages.Of(collection);

    private ShardView? ToView(Shard shard) => IsVisible(shard) ? StateMessages.Of(shard) : null;

    private ShardView? ToView(Shard shard, EvaluatedState? state)
    {
        var view = ToView(shard);
        if (view is not null && state is not null)
        {
            view.Health = HealthDescription.Of(state, shard);
        }

        return view;
    }

    private ShardView? ToView(ShardStatus route) =>
        route.Shard is { Retiring: false, IsForming: false } && IsVisible(route.Shard) ? StateMessages.ToRouteView(route) : null;

    private bool IsVisible(Shard shard)
    {
        if (Collection.Length > 0 && shard.Collection != Collection)
        {
            return false;
        }

        return WorkerId == 0 || shard.Replicas.Contains(WorkerId);
    }
}
