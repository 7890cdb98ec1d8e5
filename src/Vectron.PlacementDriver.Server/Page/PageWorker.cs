using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A worker, as the page shows it.</summary>
/// <param name="Id">The worker's id.</param>
/// <param name="Grpc">The worker's address for gateways.</param>
/// <param name="Raft">The worker's Raft address, which identifies the worker.</param>
/// <param name="Health">The name of the worker's health status.</param>
/// <param name="Draining">Whether the worker's replicas are being moved away.</param>
/// <param name="Maintenance">Whether the worker is in maintenance.</param>
/// <param name="SearchOnly">Whether the worker only serves searches.</param>
/// <param name="Region">The worker's region.</param>
/// <param name="Zone">The worker's zone.</param>
/// <param name="Rack">The worker's rack.</param>
/// <param name="Beat">The time of the last heartbeat, in Unix milliseconds by the cluster clock.</param>
/// <param name="Cpu">Percent in use.</param>
/// <param name="Memory">Percent in use.</param>
/// <param name="Disk">Percent in use.</param>
/// <param name="Qps">Queries per second.</param>
/// <param name="Vectors">Vectors held.</param>
/// <param name="Replicas">Number of replicas that the worker must host.</param>
/// <param name="Strange">A shard that the worker runs but was never assigned; 0 for none.</param>
/// <param name="Later">
/// Whether the worker reports a state newer than the driver's. Such a worker gets empty assignment lists.
/// </param>
/// <param name="Hung">Number of shards that the worker does not serve although it sends heartbeats.</param>
internal sealed record PageWorker(
    ulong Id,
    string Grpc,
    string Raft,
    string Health,
    bool Draining,
    bool Maintenance,
    bool SearchOnly,
    string Region,
    string Zone,
    string Rack,
    long Beat,
    double Cpu,
    double Memory,
    double Disk,
    double Qps,
    long Vectors,
    int Replicas,
    ulong Strange,
    bool Later,
    int Hung)
{
    private const double Thousandths = 1000;

    /// <summary>Describes a worker.</summary>
    public static PageWorker Of(Worker worker) => new(
        worker.Id,
        worker.GrpcAddress,
        worker.RaftAddress,
        HealthNames.Of(HealthOf.Worker(worker)),
        worker.IsDraining,
        worker.IsInMaintenance,
        worker.IsSearchOnly,
        worker.Location.Region,
        worker.Location.Zone,
        worker.Location.Rack,
        worker.LastHeartbeatUnixMs,
        worker.Load.CpuMilliPercent / Thousandths,
        worker.Load.MemoryMilliPercent / Thousandths,
        worker.Load.DiskMilliPercent / Thousandths,
        worker.Load.MilliQueriesPerSecond / Thousandths,
        worker.Load.VectorCount,
        worker.Shards.Count,
        worker.StrangeShardId,
        worker.ShowsLaterState == true,
        worker.HungShards?.Count ?? 0);
}
