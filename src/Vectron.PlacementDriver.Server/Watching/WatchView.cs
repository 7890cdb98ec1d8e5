using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Cluster;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>What a watcher sees: which objects, and which part of each.</summary>
/// <param name="Kind">Everything or routes.</param>
/// <param name="Collection">Limits the view to this collection; empty for all collections.</param>
/// <param name="WorkerId">Limits the view to this worker; 0 for all workers.</param>
internal sealed record WatchView(WatchKind Kind, string Collection = "", ulong WorkerId = 0)
{
    private const int ObjectsPerPart = 2_000;

    /// <summary>Whether the view is limited to a collection or a worker.</summary>
    public bool IsFiltered => Collection.Length > 0 || WorkerId != 0;

    /// <summary>
    /// The source of the shards' health in full snapshots; null if the watcher did not ask for health.
    /// </summary>
    public HealthReports? Health { get; init; }

    private bool ShowsEverything => Kind == WatchKind.Everything;

    /// <summary>The whole state in parts of bounded size, at least one.</summary>
    public IEnumerable<StateView> Picture(PlacementSnapshot snapshot)
    {
        var lastPart = new StateView();
        if (ShowsEverything)
        {
            lastPart.Nodes.AddRange(snapshot.Peers.Values.Select(StateMessages.Of));
            lastPart.Settings.Add(StateMessages.Of(snapshot.Settings));
        }

        foreach (var workers in Messages(snapshot.Workers.Values, Of).Chunk(ObjectsPerPart))
        {
            yield return new StateView { Workers = { workers } };
        }

        foreach (var collections in Messages(snapshot.Collections.Values, Of).Chunk(ObjectsPerPart))
        {
            yield return new StateView { Collections = { collections } };
        }

        var health = ShowsEverything && Health is not null ? Health.Of(snapshot) : null;
        foreach (var shards in Messages(snapshot.Shards.Values, shard => ShowsEverything ? Of(shard, health) : Of(ShardRouter.RouteOf(snapshot, shard))).Chunk(ObjectsPerPart))
        {
            yield return new StateView { Shards = { shards } };
        }

        yield return lastPart;
    }

    /// <summary>The changes of a log entry that this view shows; null for none.</summary>
    public StateView? ChangesOf(WatchedStep step)
    {
        var (changes, view) = (step.Changes, new StateView());
        AddChanges([.. changes.Workers.Select(IgnoringHeartbeat)], Of, view.Workers, worker => view.RemovedWorkerIds.Add(worker.Id));
        AddChanges(changes.Collections, Of, view.Collections, collection => view.RemovedCollections.Add(collection.Name));
        if (!ShowsEverything)
        {
            AddChanges(step.Rerouted, Of, view.Shards, route => view.RemovedShardIds.Add(route.Shard.Id));
        }
        else
        {
            AddChanges(changes.Shards, Of, view.Shards, shard => view.RemovedShardIds.Add(shard.Id));
            AddChanges(changes.Peers, StateMessages.Of, view.Nodes, peer => view.RemovedNodeIds.Add(peer.NodeId));
            if (changes.Settings is { After: { } settings })
            {
                view.Settings.Add(StateMessages.Of(settings));
            }
        }

        return view.CalculateSize() == 0 ? null : view;
    }

    // The heartbeat time and the load are sent along with other changes, but do not count as changes on their own.
    private static EntityChange<Worker> IgnoringHeartbeat(EntityChange<Worker> change) => change is { Before: { } before, After: { } after }
        ? new(before with { LastHeartbeatUnixMs = after.LastHeartbeatUnixMs, Load = after.Load }, after)
        : change;

    private static IEnumerable<TMessage> Messages<T, TMessage>(IEnumerable<T> items, Func<T, TMessage?> describe)
        where TMessage : class =>
        items.Select(describe).Where(message => message is not null)!;

    // Compares the messages, not the objects: a change that the watcher cannot see sends nothing.
    private static void AddChanges<T, TMessage>(
        ImmutableArray<EntityChange<T>> changes, Func<T, TMessage?> describe, ICollection<TMessage> view, Action<T> onRemoved)
        where T : class
        where TMessage : class, IEquatable<TMessage>
    {
        foreach (var (before, after) in changes)
        {
            var old = before is null ? null : describe(before);
            var current = after is null ? null : describe(after);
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

    private WorkerView? Of(Worker worker) =>
        WorkerId != 0 && worker.Id != WorkerId ? null : ShowsEverything ? StateMessages.Of(worker) : StateMessages.RouteOf(worker);

    private CollectionView? Of(Domain.Collections.Collection collection) =>
        Collection.Length > 0 && collection.Name != Collection ? null : StateMessages.Of(collection);

    private ShardView? Of(Shard shard) => Shows(shard) ? StateMessages.Of(shard) : null;

    private ShardView? Of(Shard shard, EvaluatedState? state)
    {
        var view = Of(shard);
        if (view is not null && state is not null)
        {
            view.Health = HealthDescription.Of(state, shard);
        }

        return view;
    }

    private ShardView? Of(ShardStatus route) =>
        route.Shard is { Retiring: false, IsForming: false } && Shows(route.Shard) ? StateMessages.RouteOf(route) : null;

    private bool Shows(Shard shard) =>
        (Collection.Length == 0 || shard.Collection == Collection) && (WorkerId == 0 || shard.Replicas.Contains(WorkerId));
}
