using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>A read of one shard from one worker, as a gateway would send it.</summary>
/// <param name="Worker">The worker, as operators see it.</param>
/// <param name="Route">The shard, as gateways see it.</param>
internal sealed record ProbeRead(WorkerView Worker, ShardView Route)
{
    // A small cluster has all its routes tried. A large one has a single route of each worker tried.
    private const int ReadsInAll = 1_000;
    private const int MaxReadsPerWorker = 32;
    private const int MaxTimedReadsPerWorker = 10;

    /// <summary>Identifies the read across changes of the routes.</summary>
    public (ulong WorkerId, ulong ShardId) Key => (Worker.WorkerId, Route.ShardId);

    /// <summary>Whether the route names the worker, so that a gateway could send this read now.</summary>
    public bool IsRouted => Route.RouteWorkerIds.Contains(Worker.WorkerId);

    /// <summary>Whether the worker's heartbeats have stopped, or seem to have.</summary>
    public bool IsToSilentWorker => IsSilent(Worker);

    /// <summary>
    /// Lists the reads of all routes, and of the silent workers and hung replicas that have left them. It leaves out
    /// starting shards, and workers that are retired or in maintenance.
    /// </summary>
    public static IEnumerable<ProbeRead> ListAll(ClusterPicture routes, IReadOnlyDictionary<ulong, WorkerView> workers)
    {
        var silentSearcherIds = workers.Values.Where(worker => worker.SearchOnly && IsSilent(worker))
            .Select(worker => worker.WorkerId)
            .ToArray();

        // A route names no leader until its shard has had one.
        foreach (var route in routes.Shards.Values.Where(route => route.LeaderId != 0))
        {
            foreach (var id in route.RouteWorkerIds.Union(route.Replicas).Union(silentSearcherIds))
            {
                if (!workers.TryGetValue(id, out var worker) || IsOutOfService(worker))
                {
                    continue;
                }

                var read = new ProbeRead(worker, route);
                if (read.IsRouted || IsSilent(worker) || worker.HungShards.Contains(route.ShardId))
                {
                    yield return read;
                }
            }
        }
    }

    /// <summary>Chooses at least one read for each worker.</summary>
    public static ProbeRead[] Sample(IEnumerable<ProbeRead> reads)
    {
        var readsByWorker = reads.ToLookup(read => read.Worker.WorkerId);
        var perWorker = Math.Clamp(ReadsInAll / Math.Max(1, readsByWorker.Count), 1, MaxReadsPerWorker);

        // Clients depend on the routed reads. A worker with an outdated list most likely lacks the newest shards.
        return
        [
            .. readsByWorker.SelectMany(
                own => own.OrderBy(read => (read.IsRouted, read.Route.ShardId)).TakeLast(perWorker)),
        ];
    }

    /// <summary>How many more reads each worker gets to measure its latency. A large cluster gets the fewest.</summary>
    public static int CountTimedReads(int workerCount) =>
        Math.Clamp(ReadsInAll / Math.Max(1, workerCount), ReadLatency.MinReads, MaxTimedReadsPerWorker);

    private static bool IsSilent(WorkerView worker) => !worker.Healthy || worker.Suspect;

    // Another worker may run at the address of a retired one.
    private static bool IsOutOfService(WorkerView worker) =>
        worker.InMaintenance || worker.State == StatusWords.StateRetired;
}
