using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// The changes made by one log entry. Their protobuf messages are created once and shared by all unfiltered watchers.
/// </summary>
internal sealed class FeedStep
{
    private const long BytesPerRoute = 256;

    private readonly Lazy<StateView?> fullViewChanges;
    private readonly Lazy<StateView?> routeViewChanges;

    /// <param name="changes">What the entry changed.</param>
    /// <param name="changedRoutes">The routes that the entry changed, see <see cref="RouteChanges"/>.</param>
    public FeedStep(StateChanges changes, ImmutableArray<EntityChange<ShardStatus>> changedRoutes)
    {
        Changes = changes;
        ChangedRoutes = changedRoutes;
        fullViewChanges = new(() => new WatchView(WatchKind.Everything).GetChanges(this));
        routeViewChanges = new(() => new WatchView(WatchKind.Routes).GetChanges(this));
        Bytes = RetainedMemory.Estimate(changes) + EstimateRouteBytes(changedRoutes);
    }

    /// <summary>What the entry changed.</summary>
    public StateChanges Changes { get; }

    /// <summary>The shards whose routes this entry changed.</summary>
    public ImmutableArray<EntityChange<ShardStatus>> ChangedRoutes { get; }

    /// <summary>The approximate memory that this step keeps alive.</summary>
    public long Bytes { get; }

    /// <summary>Returns the changes that are visible in a view; null if there are none.</summary>
    public StateView? GetChangesFor(WatchView view) => view switch
    {
        { IsFiltered: true } => view.GetChanges(this),
        { Kind: WatchKind.Routes } => routeViewChanges.Value,
        _ => fullViewChanges.Value,
    };

    private static long EstimateRouteBytes(ImmutableArray<EntityChange<ShardStatus>> changedRoutes)
    {
        // A route also keeps its workers in memory, as they were at this step.
        var workerBytes = changedRoutes
            .SelectMany(change => GetNewestRoute(change).Targets)
            .DistinctBy(worker => worker.Id)
            .Sum(RetainedMemory.EstimateWorker);
        return (BytesPerRoute * changedRoutes.Length) + workerBytes;
    }

    // A route that was removed has only its earlier version.
    private static ShardStatus GetNewestRoute(EntityChange<ShardStatus> change) => change.After ?? change.Before!;
}
