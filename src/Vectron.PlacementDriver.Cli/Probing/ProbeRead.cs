using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>A read that a gateway could send now: one worker in the route of one shard.</summary>
/// <param name="Worker">The worker, as operators see it.</param>
/// <param name="Route">The shard, as gateways see it.</param>
internal sealed record ProbeRead(WorkerView Worker, ShardView Route)
{
    // A small cluster has all its routes tried. A large one gets a single read for each worker.
    private const int ReadsInAll = 1_000;
    private const int MaxReadsPerWorker = 32;

    /// <summary>Identifies the read across changes of the routes.</summary>
    public (ulong WorkerId, ulong ShardId) Key => (Worker.WorkerId, Route.ShardId);

    /// <summary>Lists the reads of all routes, except those of starting shards and of workers in maintenance.</summary>
    public static IEnumerable<ProbeRead> ListAll(ClusterPicture routes, IReadOnlyDictionary<ulong, WorkerView> workers)
    {
        // A route names no leader until its shard has had one.
        foreach (var route in routes.Shards.Values.Where(route => route.LeaderId != 0))
        {
            // Older nodes list only the replicas.
            var workerIds = route.RouteWorkerIds.Count > 0 ? route.RouteWorkerIds : route.Replicas;
            foreach (var id in workerIds)
            {
                if (workers.TryGetValue(id, out var worker) && !IsInMaintenance(worker))
                {
                    yield return new ProbeRead(worker, route);
                }
            }
        }
    }

    /// <summary>Chooses at least one read for each worker.</summary>
    public static ProbeRead[] Sample(IEnumerable<ProbeRead> reads)
    {
        var readsByWorker = reads.ToLookup(read => read.Worker.WorkerId);
        var perWorker = Math.Clamp(ReadsInAll / Math.Max(1, readsByWorker.Count), 1, MaxReadsPerWorker);

        // A worker with an outdated list most likely lacks the newest shards.
        return [.. readsByWorker.SelectMany(own => own.OrderBy(read => read.Route.ShardId).TakeLast(perWorker))];
    }

    // Older nodes report maintenance only in State.
    private static bool IsInMaintenance(WorkerView worker) => worker.InMaintenance || worker.State == "in maintenance";
}
