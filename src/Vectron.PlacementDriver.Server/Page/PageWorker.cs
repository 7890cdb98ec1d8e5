using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A worker, as the page shows it.</summary>
/// <param name="Id">The worker's id.</param>
/// <param name="Grpc">The address that gateways connect to.</param>
/// <param name="Raft">The worker's Raft address, which identifies the worker.</param>
/// <param name="Health">The name of the worker's health status.</param>
/// <param name="Suspect">Whether the worker has probably crashed.</param>
/// <param name="Draining">Whether the worker's replicas are being moved away.</param>
/// <param name="Drained">Whether the worker is draining and has no replica left.</param>
/// <param name="Maintenance">Whether the worker is in maintenance.</param>
/// <param name="SearchOnly">Whether the worker only serves searches.</param>
/// <param name="Region">The worker's region.</param>
/// <param name="Zone">The worker's zone.</param>
/// <param name="Rack">The worker's rack.</param>
/// <param name="Beat">The time of the last heartbeat, in Unix milliseconds by the cluster clock.</param>
/// <param name="Cpu">CPU usage, in percent; null if it is not reported, or the worker is silent.</param>
/// <param name="Memory">Memory usage, in percent; null if it is not reported, or the worker is silent.</param>
/// <param name="Disk">Disk usage at the last heartbeat, in percent; null if it is not reported.</param>
/// <param name="Qps">Queries per second; null while the worker sends no heartbeats.</param>
/// <param name="Vectors">The number of vectors that the worker stores; null if it is not reported.</param>
/// <param name="Replicas">The number of replicas assigned to the worker.</param>
/// <param name="Strange">The id of a shard that the worker runs but that was never assigned to it; 0 for none.</param>
/// <param name="Later">
/// Whether the worker reports a state newer than the driver's. Such a worker gets empty assignment lists.
/// </param>
/// <param name="Hung">The number of shards that the worker does not serve although it sends heartbeats.</param>
/// <param name="Incomplete">The number of its copies that are marked, or have probably missed writes.</param>
internal sealed record PageWorker(
    ulong Id,
    string Grpc,
    string Raft,
    string Health,
    bool Suspect,
    bool Draining,
    bool Drained,
    bool Maintenance,
    bool SearchOnly,
    string Region,
    string Zone,
    string Rack,
    long Beat,
    double? Cpu,
    double? Memory,
    double? Disk,
    double? Qps,
    long? Vectors,
    int Replicas,
    ulong Strange,
    bool Later,
    int Hung,
    int Incomplete)
{
    private const double MilliUnitsPerUnit = 1000;

    /// <summary>Describes a worker.</summary>
    public static PageWorker Of(PageState state, Worker worker) => Of(state, worker, MeasuredLoad.Of(
        worker.Load.CpuMilliPercent,
        worker.Load.MemoryMilliPercent,
        worker.Load.DiskMilliPercent,
        worker.Load.VectorCount));

    private static PageWorker Of(PageState state, Worker worker, MeasuredLoad load) => new(
        worker.Id,
        worker.GrpcAddress,
        worker.RaftAddress,
        HealthNames.Of(HealthOf.Worker(worker)),
        worker.IsSuspect,
        worker.IsDraining,
        worker is { IsDraining: true, Shards.IsEmpty: true },
        worker.IsInMaintenance,
        worker.IsSearchOnly,
        worker.Location.Region,
        worker.Location.Zone,
        worker.Location.Rack,
        worker.LastHeartbeatUnixMs,
        worker.Healthy ? load.CpuPercent : null,
        worker.Healthy ? load.MemoryPercent : null,
        load.DiskPercent,
        worker.Healthy ? worker.Load.MilliQueriesPerSecond / MilliUnitsPerUnit : null,
        load.Vectors,
        worker.Shards.Count,
        worker.StrangeShardId,
        worker.ShowsLaterState == true,
        worker.GetHungShardIds().Count,
        state.CountIncompleteCopies(worker.Id));
}
