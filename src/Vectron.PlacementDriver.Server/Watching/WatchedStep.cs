using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// The changes made by one log entry. Their protobuf messages are created once and shared by all unfiltered watchers.
/// </summary>
internal sealed class WatchedStep
{
    private const long BytesPerRoute = 256;

    private readonly Lazy<StateView?> fullViewChanges;
    private readonly Lazy<StateView?> routeViewChanges;

    /// <param name="changes">What the entry changed.</param>
    /// <param name="changedRoutes">The routes that the entry changed, see <see cref="RouteChanges"/>.</param>
    public WatchedStep(StateChanges changes, ImmutableArray<EntityChange<ShardStatus>> changedRoutes)
    {
        (Changes, ChangedRoutes) = (changes, changedRoutes);
        fullViewChanges = new(() => new WatchView(WatchKind.Everything).GetChanges(this));
        routeViewChanges = new(() => new WatchView(WatchKind.Routes).GetChanges(this));

        // A route also keeps its workers alive, as they were at this step.
        var routedWorkers = changedRoutes.SelectMany(change => (change.After ?? change.Before)!.Targets).DistinctBy(worker => worker.Id);
        Bytes = RetainedMemory.Estimate(changes) + (BytesPerRoute * changedRoutes.Length) + routedWorkers.Sum(RetainedMemory.Estimate);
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
}
