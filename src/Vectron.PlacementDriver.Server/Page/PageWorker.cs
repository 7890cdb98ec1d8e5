using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A worker, as the page shows it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Grpc">Where gateways reach it.</param>
/// <param name="Raft">Its Raft address, which is the key of its identity.</param>
/// <param name="Health">The word for its health.</param>
/// <param name="Draining">Whether its replicas are being moved away.</param>
/// <param name="Maintenance">Whether it is in maintenance.</param>
/// <param name="SearchOnly">Whether it only serves searches.</param>
/// <param name="Region">Its region.</param>
/// <param name="Zone">Its zone.</param>
/// <param name="Rack">Its rack.</param>
/// <param name="Beat">Its last heartbeat, Unix milliseconds of the cluster's clock.</param>
/// <param name="Cpu">Percent in use.</param>
/// <param name="Memory">Percent in use.</param>
/// <param name="Disk">Percent in use.</param>
/// <param name="Qps">Queries per second.</param>
/// <param name="Vectors">Vectors held.</param>
/// <param name="Replicas">Number of shards of which it must host a replica.</param>
/// <param name="Strange">A shard that it runs although it was never assigned to it; 0 for none.</param>
/// <param name="Later">Whether it knows of a later state than this one, so that it gets empty lists.</param>
/// <param name="Hung">Number of shards that it does not serve although it sends heartbeats.</param>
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
