using System.Globalization;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Builds the response to DescribeWorkers.</summary>
internal static class WorkerDescriptions
{
    /// <summary>The maximum number of workers per page. Such a page fits easily into a 4 MiB message.</summary>
    public const int MaxPerPage = 1_000;

    /// <summary>Builds one page of the response.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="afterWorkerId">Only workers with an id above this value are returned.</param>
    /// <param name="limit">The maximum number of workers to return; 0 means <see cref="MaxPerPage"/>.</param>
    /// <param name="listAbsent">
    /// True to return absent (forgotten, removed or retired) workers instead of current ones.
    /// </param>
    public static DescribeWorkersResponse BuildPage(PlacementSnapshot snapshot, ulong afterWorkerId, int limit, bool listAbsent)
    {
        var pageSize = limit == 0 ? MaxPerPage : limit;
        var response = new DescribeWorkersResponse();
        var descriptions = listAbsent
            ? DescribeAbsentWorkers(snapshot, afterWorkerId)
            : DescribeCurrentWorkers(snapshot, afterWorkerId);
        foreach (var worker in descriptions)
        {
            if (response.Workers.Count == pageSize)
            {
                response.More = true;
                break;
            }

            response.Workers.Add(worker);
        }

        return response;
    }

    private static IEnumerable<WorkerDescription> DescribeAbsentWorkers(PlacementSnapshot snapshot, ulong afterId) =>
        snapshot.AbsentWorkers.Values
            .Where(absent => absent.Worker.Id > afterId)
            .Select(absent => DescribeAbsent(snapshot, absent));

    private static IEnumerable<WorkerDescription> DescribeCurrentWorkers(PlacementSnapshot snapshot, ulong afterId) =>
        snapshot.Workers.Values
            .Where(worker => worker.Id > afterId)
            .Select(worker => Describe(snapshot, worker));

    private static WorkerDescription DescribeAbsent(PlacementSnapshot snapshot, AbsentWorker absent)
    {
        var description = Describe(snapshot, absent.Worker);
        description.State = absent switch
        {
            { Worker.IsRetired: true } => "retired",
            { Removed: true } => "removed",
            _ => "forgotten",
        };
        description.Health = "";
        description.AbsentSinceUnixMs = absent.SinceUnixMs;
        return description;
    }

    private static WorkerDescription Describe(PlacementSnapshot snapshot, Worker worker)
    {
        var description = new WorkerDescription
        {
            WorkerId = worker.Id.ToString(CultureInfo.InvariantCulture),
            GrpcAddress = worker.GrpcAddress,
            RaftAddress = worker.RaftAddress,
            State = GetStateName(worker),
            Healthy = worker.Healthy,
            Health = HealthNames.Of(HealthOf.Worker(worker)),
            Suspect = worker.IsSuspect,
            RegisteredUnixMs = worker.RegisteredUnixMs,
            LastHeartbeatUnixMs = worker.LastHeartbeatUnixMs,
            DownSinceUnixMs = worker.DownSinceUnixMs,
            DrainingSinceUnixMs = worker.DrainingSinceUnixMs,
            MaintenanceUntilUnixMs = worker.MaintenanceUntilUnixMs,
            RetiredSinceUnixMs = worker.RetiredSinceUnixMs,
            Pool = worker.ShownPool,
            Rack = worker.Location.Rack,
            Zone = worker.Location.Zone,
            Region = worker.Location.Region,
            CpuCores = worker.Resources.CpuCores,
            MemoryBytes = worker.Resources.MemoryBytes,
            DiskBytes = worker.Resources.DiskBytes,
            DataIncarnation = worker.DataIncarnation,
            Replicas = worker.Shards.Count,
            Leaders = worker.Shards.Count(id => snapshot.Shards[id].LeaderId == worker.Id),
            VectorCount = worker.Load.VectorCount,
            MemoryUsedBytes = worker.Load.MemoryBytes,
            CpuMilliPercent = worker.Load.CpuMilliPercent,
            MemoryMilliPercent = worker.Load.MemoryMilliPercent,
            DiskMilliPercent = worker.Load.DiskMilliPercent,
            MilliQueriesPerSecond = worker.Load.MilliQueriesPerSecond,
            StrangeShardId = worker.StrangeShardId,
        };
        description.Capabilities.AddRange(worker.Capabilities);
        return description;
    }

    private static string GetStateName(Worker worker)
    {
        var name = WorkerStateName.Of(worker);
        return name == "ready" && !worker.Healthy ? "unhealthy" : name;
    }
}
