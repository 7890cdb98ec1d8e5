using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Looks up which workers hold copies of which shards, either as replicas or for searches only.</summary>
public static class WorkerCopies
{
    /// <summary>
    /// The shards that a worker has a copy of, in order of id. Excludes deleted shards and shards that are still
    /// forming.
    /// </summary>
    public static IEnumerable<Shard> GetShards(IPlacementState state, Worker worker)
    {
        // Worker.Copies lists the shards of a search-only worker. Worker.Shards lists those of any other worker.
        var shardIds = worker.IsSearchOnly ? worker.Copies : worker.Shards;
        foreach (var id in shardIds)
        {
            if (state.FindShard(id) is not { Retiring: false, IsForming: false } shard)
            {
                continue;
            }

            // worker.Shards also has the shards for which the worker is only the target or source of a move.
            if (worker.IsSearchOnly || shard.Replicas.Contains(worker.Id))
            {
                yield return shard;
            }
        }
    }

    /// <summary>
    /// The shards of the given workers, in order of id. Returns all shards of the cluster if the workers hold many
    /// copies, because a full scan is then faster than merging the workers' shard lists.
    /// </summary>
    internal static IEnumerable<Shard> GetShardsToScan(PlacementSnapshot snapshot, IReadOnlyCollection<Worker> workers)
    {
        var copyCount = workers.Sum(worker => (long)worker.Shards.Count + worker.Copies.Count);
        var isFullScanFaster = copyCount > snapshot.Shards.Count / 4;
        if (isFullScanFaster)
        {
            return snapshot.Shards.Values;
        }

        var shardIds = workers.SelectMany(worker => worker.Shards.Concat(worker.Copies)).Distinct().Order();

        // OfType drops the nulls of the shards that no longer exist.
        return shardIds.Select(snapshot.FindShard).OfType<Shard>();
    }

    /// <summary>The search-only workers that run a shard, in order of id.</summary>
    public static IEnumerable<Worker> FindSearchOnlyWorkers(PlacementSnapshot snapshot, ulong shardId)
    {
        if (snapshot.SearchOnlyWorkerIds.IsEmpty)
        {
            return [];
        }

        var workers = snapshot.SearchOnlyWorkerIds.Select(id => snapshot.Workers[id]);
        return workers.Where(worker => worker.Copies.Contains(shardId));
    }

    /// <summary>Whether a copy is credible, even if it is in doubt. Ignores <c>trust_replicas</c>.</summary>
    public static bool IsCredibleIgnoringTrustSetting(IPlacementState state, Shard shard, Worker worker)
    {
        var replica = state.GetReplica(shard, worker);
        return !replica.IsDiskLost && state.CopyRules.IsCredibleIgnoringTrustSetting(replica);
    }

    /// <inheritdoc cref="ScrubProof.CanProveTargetWithout"/>
    public static bool IsDispensableSource(in Replica replica) => ScrubProof.CanProveTargetWithout(replica);

    /// <summary>Explains why a copy cannot be compared with the others now; null if it can be compared.</summary>
    public static string? FindObstacleToComparison(in Replica replica) => replica switch
    {
        { IsDiskLost: true } => "its disk is lost",
        { Worker.Healthy: false } => "it sends no heartbeats",
        { Worker.IsServing: false } => "it is starting",
        { IsStopped: true } => "it does not run the shard",
        { IsCatchingUp: true } => "it is still catching up",
        { TakesPart: true, IsBehind: true } => "it is far behind its group, and still catching up",
        _ => null,
    };
}
