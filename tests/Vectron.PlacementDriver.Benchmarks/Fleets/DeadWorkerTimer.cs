using System.Diagnostics;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Measures how long routes go on naming workers that have just died.</summary>
internal sealed class DeadWorkerTimer(IEnumerable<FleetWorker> deadWorkers)
{
    private readonly HashSet<string> addresses = [.. deadWorkers.Select(worker => worker.Address)];
    private readonly Stopwatch stopwatch = Stopwatch.StartNew();
    private readonly Lock gate = new();
    private TimeSpan? goneAfter;

    /// <summary>The time since which no answer has named a dead worker; null until an answer shows that.</summary>
    public TimeSpan? GoneAfter
    {
        get
        {
            lock (gate)
            {
                return goneAfter;
            }
        }
    }

    /// <summary>Looks for the dead workers in an answer.</summary>
    public void Observe(GetCollectionStatusResponse routes)
    {
        var namesDeadWorker = routes.Shards.Any(shard => addresses.Overlaps(shard.ReplicaGrpcAddresses));
        lock (gate)
        {
            goneAfter = namesDeadWorker ? null : goneAfter ?? stopwatch.Elapsed;
        }
    }
}
