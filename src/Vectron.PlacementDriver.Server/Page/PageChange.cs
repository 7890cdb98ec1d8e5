using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// A message that the node sends to the web page. It holds the full state if <see cref="Whole"/> is true. Otherwise it
/// holds the changes since the last message.
/// </summary>
internal sealed record PageChange
{
    /// <summary>Whether this message holds the full state, and so replaces all earlier messages.</summary>
    public required bool Whole { get; init; }

    /// <summary>The state's revision: the number of changes applied to the state.</summary>
    public required long Revision { get; init; }

    /// <summary>The cluster's clock, in Unix milliseconds. It runs on while the state does not change.</summary>
    public long Clock { get; init; }

    /// <summary>The time of the state. It stands still while the node does not serve.</summary>
    public long StateClock { get; init; }

    /// <summary>The cluster's number; 0 before its first command.</summary>
    public required ulong Cluster { get; init; }

    /// <summary>The cluster's random id; empty before its first command.</summary>
    public required string Uid { get; init; }

    /// <summary>The feature level that all members support.</summary>
    public required int FeatureLevel { get; init; }

    /// <summary>The health of the nodes, workers and shards.</summary>
    public required PageHealth Health { get; init; }

    /// <summary>The node that serves the page.</summary>
    public required PageNode Node { get; init; }

    /// <summary>The driver nodes that are members of the cluster.</summary>
    public required IReadOnlyList<PageMember> Members { get; init; }

    /// <summary>Workers that are new or changed.</summary>
    public required IReadOnlyList<PageWorker> Workers { get; init; }

    /// <summary>The ids of removed workers.</summary>
    public required IReadOnlyList<ulong> WorkersGone { get; init; }

    /// <summary>Collections that are new or changed.</summary>
    public required IReadOnlyList<PageCollection> Collections { get; init; }

    /// <summary>The names of removed collections.</summary>
    public required IReadOnlyList<string> CollectionsGone { get; init; }

    /// <summary>Shards that are new or changed, or whose health changed.</summary>
    /// <remarks>They are converted while they are sent, so that many browsers do not each hold a copy.</remarks>
    public required IEnumerable<PageShard> Shards { get; init; }

    /// <summary>The ids of removed shards.</summary>
    public required IReadOnlyList<ulong> ShardsGone { get; init; }

    /// <summary>The sizes of shards and collections that are new, have changed, or are no longer known.</summary>
    public required IEnumerable<PageSize> Sizes { get; init; }

    /// <summary>All splits and merges that are requested or running.</summary>
    public required IReadOnlyList<PageSplit> Splits { get; init; }

    /// <summary>All pools.</summary>
    public required IEnumerable<PagePool> Pools { get; init; }

    /// <summary>The new events.</summary>
    public required PageHistory History { get; init; }

    /// <summary>New chart samples, oldest first.</summary>
    public IReadOnlyList<ChartSample> Samples { get; init; } = [];

    /// <summary>Describes the changes from one state to another.</summary>
    /// <param name="previous">The state that was sent last; null for none.</param>
    /// <param name="current">The state to send.</param>
    /// <param name="node">The node that serves the page.</param>
    /// <param name="status">The cluster's nodes and health.</param>
    public static PageChange Between(
        PageState? previous, PageState current, PageNode node, GetClusterStatusResponse status)
    {
        var newSnapshot = current.Snapshot;
        var oldSnapshot = previous?.Snapshot ?? PlacementSnapshot.Empty;
        var changes = StateChanges.Between(oldSnapshot, newSnapshot);
        var changedWorkers = GetNewOrChanged(changes.Workers);
        var changedShards = previous is null ? newSnapshot.Shards.Values : GetNewOrChanged(changes.Shards);
        if (previous is not null)
        {
            // The health of a worker's copies, or of a shard, can change while the object itself stays the same.
            var workersWithChangedCopies = current.FindWorkersWithChangedCopies(previous);
            var shardsWithChangedHealth = current.FindShardsWithChangedHealth(previous);
            changedWorkers = changedWorkers.UnionBy(workersWithChangedCopies, worker => worker.Id);
            changedShards = changedShards.UnionBy(shardsWithChangedHealth, shard => shard.Id);
        }

        return new PageChange
        {
            Whole = previous is null,
            Revision = newSnapshot.Revision,
            StateClock = newSnapshot.ClockUnixMs,
            Cluster = newSnapshot.Identity?.Number ?? 0,
            Uid = newSnapshot.Identity?.Uid ?? "",
            FeatureLevel = newSnapshot.FeatureLevel,
            Health = PageHealth.Of(current, status.Health),
            Node = node,
            Members = [.. status.GetMembers().Select(member => PageMember.Of(status, member))],
            Workers = [.. changedWorkers.Select(worker => PageWorker.Of(current, worker))],
            WorkersGone = [.. GetRemoved(changes.Workers).Select(worker => worker.Id)],
            Collections = [.. GetNewOrChanged(changes.Collections).Select(PageCollection.Of)],
            CollectionsGone = [.. GetRemoved(changes.Collections).Select(collection => collection.Name)],
            Shards = changedShards.Select(shard => PageShard.Of(current, shard)),
            ShardsGone = [.. GetRemoved(changes.Shards).Select(shard => shard.Id)],
            Sizes = PageSize.Between(previous?.Source.Sizes, current.Source.Sizes),
            Splits = current.Splits,
            Pools = current.Source.Pools.Select(PagePool.Of),
            History = PageHistory.Between(oldSnapshot, newSnapshot),
        };
    }

    private static IEnumerable<T> GetNewOrChanged<T>(IEnumerable<EntityChange<T>> changes)
        where T : class => changes.Where(change => change.After is not null).Select(change => change.After!);

    private static IEnumerable<T> GetRemoved<T>(IEnumerable<EntityChange<T>> changes)
        where T : class => changes.Where(change => change.After is null).Select(change => change.Before!);
}
