using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// The changes of one log entry. All watchers without a filter share this step's messages, which are created once.
/// </summary>
internal sealed class WatchedStep
{
    private readonly Lazy<StateView?> everything;
    private readonly Lazy<StateView?> routes;

    /// <param name="changes">What the entry changed.</param>
    /// <param name="rerouted">The routes that the entry changed, see <see cref="RouteChanges"/>.</param>
    public WatchedStep(StateChanges changes, ImmutableArray<EntityChange<ShardStatus>> rerouted)
    {
        (Changes, Rerouted) = (changes, rerouted);
        everything = new(() => new WatchView(WatchKind.Everything).ChangesOf(this));
        routes = new(() => new WatchView(WatchKind.Routes).ChangesOf(this));
    }

    /// <summary>What the entry changed.</summary>
    public StateChanges Changes { get; }

    /// <summary>The shards whose routes this entry changed.</summary>
    public ImmutableArray<EntityChange<ShardStatus>> Rerouted { get; }

    /// <summary>The largest number of changes that any watcher receives for this step.</summary>
    public int Count => Math.Max(Changes.Count, Rerouted.Length);

    /// <summary>What a view shows of the changes; null for nothing.</summary>
    public StateView? For(WatchView view) => view switch
    {
        { IsFiltered: true } => view.ChangesOf(this),
        { Kind: WatchKind.Routes } => routes.Value,
        _ => everything.Value,
    };
}
