using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// Keeps fan-out searches away from outvoted copies. Such a search asks the worker of each shard's route for all its
/// shards of the collection. So a worker with one outvoted copy must leave the routes of the other shards too.
/// </summary>
internal static class FanOutRoutes
{
    /// <summary>Whether a search that a shard's route sends to a worker would also read an outvoted copy.</summary>
    public static bool ReachesOutvotedCopy(PlacementSnapshot snapshot, Shard shard, Worker worker) =>
        snapshot.OutvotedCopies != OutvotedCopies.None
        && snapshot.OutvotedCopies.HasAny(shard.Collection, worker.Id)
        && snapshot.FindCollection(shard.Collection) is { Routes.ShardIds.Length: > 1 };

    /// <summary>Returns the workers without those that have an outvoted copy, unless none would remain.</summary>
    public static ImmutableArray<Worker> KeepSound(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> workers) =>
        snapshot.OutvotedCopies == OutvotedCopies.None ? workers : RemoveOutvoted(snapshot, shard, workers);

    /// <summary>The shards whose routes may change because copies of their collections are outvoted anew.</summary>
    public static IEnumerable<ulong> FindAffectedShardIds(PlacementSnapshot after, StateChanges changes) =>
        changes.Shards.Where(change => OutvotedCopies.AreAffected(change.Before, change.After))
            .Select(change => (change.After ?? change.Before)!.Collection)
            .Distinct(StringComparer.Ordinal)
            .SelectMany(name => after.FindCollection(name)?.Routes.ShardIds ?? []);

    // This is a method of its own, so that sound clusters do not allocate its closure.
    private static ImmutableArray<Worker> RemoveOutvoted(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> workers) =>
        workers.RemoveAll(worker => ReachesOutvotedCopy(snapshot, shard, worker)) is [_, ..] sound ? sound : workers;
}
