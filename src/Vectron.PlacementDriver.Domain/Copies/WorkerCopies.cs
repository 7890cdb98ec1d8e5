using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Looks up which workers hold copies of which shards, either as replicas or for searches only.</summary>
public static class WorkerCopies
{
    /// <summary>
    /// The shards that a worker has a copy of, in order of id. Excludes deleted shards and shards that are still
    /// forming.
    /// </summary>
    public static IEnumerable<Shard> GetShards(IPlacementState state, Worker worker) =>
        (worker.IsSearchOnly ? worker.Copies : worker.Shards)
            .Select(state.FindShard)
            .OfType<Shard>()
            .Where(shard => shard is { Retiring: false, IsForming: false } && (worker.IsSearchOnly || shard.Replicas.Contains(worker.Id)));

    /// <summary>The search-only workers that run a shard, in order of id.</summary>
    public static IEnumerable<Worker> FindSearchOnlyWorkers(PlacementSnapshot snapshot, ulong shardId) => snapshot.SearchOnlyWorkerIds.IsEmpty
        ? []
        : snapshot.SearchOnlyWorkerIds.Select(id => snapshot.Workers[id]).Where(worker => worker.Copies.Contains(shardId));

    /// <summary>
    /// Whether heartbeats or an operator have shown that a replica is complete. Ignores the <c>trust_replicas</c>
    /// setting. The result is false for a few seconds after the worker restarts.
    /// </summary>
    public static bool IsProvenComplete(IPlacementState state, Shard shard, Worker worker) =>
        CopyProof.WasProvenComplete(state, shard, worker.Id) && worker.EarlierIndexes is null && !shard.IsMarkedOn(worker.Id);

    /// <summary>Explains why a copy cannot be compared with the others now; null if it can be compared.</summary>
    public static string? FindObstacleToComparison(Shard shard, Worker worker) => worker switch
    {
        { IsRetired: true } => "its disk is lost",
        { Healthy: false } => "it sends no heartbeats",
        { IsServing: false } => "it is starting",
        _ when worker.GetStoppedSinceUnixMs(shard.Id) != 0 => "it does not run the shard",
        _ when shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp } move && move.TargetId == worker.Id => "it is still catching up",
        _ => null,
    };
}
