using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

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
/// <param name="Capabilities">The capabilities that the worker announced, joined with commas.</param>
/// <param name="Region">The worker's region.</param>
/// <param name="Zone">The worker's zone.</param>
/// <param name="Rack">The worker's rack.</param>
/// <param name="LastHeartbeatUnixMs">The time of the last heartbeat, by the cluster clock.</param>
/// <param name="Cpu">CPU usage, in percent; null if it is not reported, or the worker is silent.</param>
/// <param name="Memory">Memory usage, in percent; null if it is not reported, or the worker is silent.</param>
/// <param name="Disk">Disk usage at the last heartbeat, in percent; null if it is not reported.</param>
/// <param name="Qps">Queries per second; null while the worker sends no heartbeats.</param>
/// <param name="Vectors">The number of vectors that the worker stores; null if it is not reported.</param>
/// <param name="Bytes">Their size; null if it is not reported.</param>
/// <param name="Pool">The worker's pool; empty for a search-only worker.</param>
/// <param name="Replicas">The number of replicas assigned to the worker.</param>
/// <param name="StrangeShardId">A shard that the worker runs but that was never assigned to it; 0 for none.</param>
/// <param name="ShowsLaterState">
/// Whether the worker reports a state newer than the driver's. Such a worker gets empty assignment lists.
/// </param>
/// <param name="HungShardCount">The shards that the worker does not serve although it sends heartbeats.</param>
/// <param name="MarkedOrUnverifiedCopyCount">The number of its copies that are marked or unverified.</param>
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
    string Capabilities,
    string Region,
    string Zone,
    string Rack,
    [property: JsonPropertyName("beat")] long LastHeartbeatUnixMs,
    double? Cpu,
    double? Memory,
    double? Disk,
    double? Qps,
    long? Vectors,
    long? Bytes,
    string Pool,
    int Replicas,
    [property: JsonPropertyName("strange")] ulong StrangeShardId,
    [property: JsonPropertyName("later")] bool ShowsLaterState,
    [property: JsonPropertyName("hung")] int HungShardCount,
    [property: JsonPropertyName("incomplete")] int MarkedOrUnverifiedCopyCount)
{
    private const double MilliUnitsPerUnit = 1000;

    /// <summary>Describes a worker.</summary>
    public static PageWorker Of(PageState state, Worker worker)
    {
        var rawLoad = worker.Load;
        var load = MeasuredLoad.Of(
            rawLoad.CpuMilliPercent, rawLoad.MemoryMilliPercent, rawLoad.DiskMilliPercent, rawLoad.VectorCount);
        var queriesPerSecond = rawLoad.MilliQueriesPerSecond / MilliUnitsPerUnit;
        var isSilent = !worker.Healthy;
        var size = state.Source.Sizes.Total is not null ? WorkerSize.Of(state.Snapshot, worker) : null;
        return new PageWorker(
            Id: worker.Id,
            Grpc: worker.GrpcAddress,
            Raft: worker.RaftAddress,
            Health: HealthNames.Of(HealthOf.Worker(worker)),
            Suspect: worker.IsSuspect,
            Draining: worker.IsDraining,
            Drained: worker.IsDrained,
            Maintenance: worker.IsInMaintenance,
            SearchOnly: worker.IsSearchOnly,
            Capabilities: string.Join(", ", worker.Capabilities),
            Region: worker.Location.Region,
            Zone: worker.Location.Zone,
            Rack: worker.Location.Rack,
            LastHeartbeatUnixMs: worker.LastHeartbeatUnixMs,
            Cpu: isSilent ? null : load.CpuPercent,
            Memory: isSilent ? null : load.MemoryPercent,
            Disk: load.DiskPercent,
            Qps: isSilent ? null : queriesPerSecond,
            Vectors: size?.Vectors ?? load.Vectors,
            Bytes: size?.Bytes,
            Pool: worker.ShownPool,
            Replicas: worker.Shards.Count,
            StrangeShardId: worker.StrangeShardId,
            ShowsLaterState: worker.ShowsLaterState == true,
            HungShardCount: worker.GetHungShardIds().Count,
            MarkedOrUnverifiedCopyCount: state.CountIncompleteCopies(worker.Id));
    }
}
