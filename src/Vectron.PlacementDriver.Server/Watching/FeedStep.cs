using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// The changes made by one log entry. Their protobuf messages are created once and shared by all unfiltered watchers.
/// </summary>
internal sealed class FeedStep
{
    // These sizes include the messages for watchers.
    private const long BytesPerRoute = 640;
    private const long BytesPerSettingsChange = 3_072;

    // The routes of a step with at least this many are compared only when they are needed.
    private const int MinDeferredRouteCount = 64;

    private readonly Lazy<ImmutableArray<EntityChange<ShardStatus>>> changedRoutes;
    private readonly Lazy<StateView?> fullViewChanges;
    private readonly Lazy<StateView?> routeViewChanges;

    /// <param name="before">The state before the entry.</param>
    /// <param name="after">The state after the entry.</param>
    /// <param name="changes">What the entry changed.</param>
    public FeedStep(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        Changes = changes;
        UnixMs = after.ClockUnixMs;
        NewSettings = changes.Settings is null ? null : StateMessages.SettingsOf(after);
        fullViewChanges = new(() => new WatchView(WatchKind.Everything).GetChanges(this));
        routeViewChanges = new(() => new WatchView(WatchKind.Routes).GetChanges(this));

        var routeCount = RouteChanges.EstimateCount(changes);
        if (routeCount < MinDeferredRouteCount)
        {
            changedRoutes = new(RouteChanges.Find(before, after, changes));
            CompareRoutes();
            return;
        }

        changedRoutes = DeferComparison(RetainedMemory.Trim(before), RetainedMemory.Trim(after), changes);
        IsDeferred = true;
        Bytes = EstimateChangeBytes() + (BytesPerRoute * routeCount)
            + RetainedMemory.EstimateRest(before) + RetainedMemory.EstimateRest(after);
    }

    /// <summary>What the entry changed.</summary>
    public StateChanges Changes { get; }

    /// <summary>All settings if the entry changed one, or raised the level and so a default; otherwise null.</summary>
    public Dictionary<string, long>? NewSettings { get; }

    /// <summary>The entry's time, by the cluster clock.</summary>
    public long UnixMs { get; }

    /// <summary>The shards whose routes this entry changed. The first reader of a deferred step finds them.</summary>
    public ImmutableArray<EntityChange<ShardStatus>> ChangedRoutes => changedRoutes.Value;

    /// <summary>Whether the step may still keep two trimmed states alive, in order to compare their routes.</summary>
    public bool IsDeferred { get; private set; }

    /// <summary>The approximate memory that this step keeps alive, without the records of those states.</summary>
    public long Bytes { get; private set; }

    /// <summary>Finds the changed routes, which releases both states, and updates <see cref="Bytes"/>.</summary>
    public void CompareRoutes()
    {
        Bytes = EstimateChangeBytes() + EstimateRouteBytes(ChangedRoutes);
        IsDeferred = false;
    }

    /// <summary>Returns the changes that are visible in a view; null if there are none.</summary>
    public StateView? GetChangesFor(WatchView view) => view switch
    {
        { IsFiltered: true } => view.GetChanges(this),
        { Kind: WatchKind.Routes } => routeViewChanges.Value,
        { HidesDriver: true } when NewSettings is not null || !Changes.Peers.IsEmpty => view.GetChanges(this),
        _ => fullViewChanges.Value,
    };

    // In the constructor, this lambda would share a closure with the others, and they would keep the states alive.
    private static Lazy<ImmutableArray<EntityChange<ShardStatus>>> DeferComparison(
        PlacementSnapshot before, PlacementSnapshot after, StateChanges changes) =>
        new(() => RouteChanges.Find(before, after, changes));

    private long EstimateChangeBytes() => RetainedMemory.Estimate(Changes)
        + Changes.Workers.Sum(EstimateNewHeartbeatData)
        + (NewSettings is null ? 0 : BytesPerSettingsChange);

    // A routine heartbeat makes no step. So no later step counts the data that such a heartbeat replaces.
    private static long EstimateNewHeartbeatData(EntityChange<Worker> change) =>
        change is { Before: { } before, After: { } after } ? RecordSize.OfNewHeartbeatData(before, after) : 0;

    private static long EstimateRouteBytes(ImmutableArray<EntityChange<ShardStatus>> changedRoutes)
    {
        // A route also keeps its workers in memory, as they were at this step.
        var workerBytes = changedRoutes
            .SelectMany(change => GetNewestRoute(change).Targets)
            .DistinctBy(worker => worker.Id)
            .Sum(RecordSize.Of);
        return (BytesPerRoute * changedRoutes.Length) + workerBytes;
    }

    // A route that was removed has only its earlier version.
    private static ShardStatus GetNewestRoute(EntityChange<ShardStatus> change) => change.After ?? change.Before!;
}
