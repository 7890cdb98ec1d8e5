using System.Globalization;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using WorkerState = Vectron.PlacementDriver.Domain.Workers.WorkerState;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Builds the response to ListWorkers.</summary>
internal static class WorkerListing
{
    /// <summary>The largest message that existing clients accept, minus room for framing.</summary>
    public const int MaxResponseBytes = (4 * 1024 * 1024) - 1024;

    private const string RoleKey = "role";

    /// <summary>
    /// Lists all workers, sorted by id. The call must succeed, because clients use it to find a working node. So if the
    /// response would be too large for clients, it omits each worker's collections and keeps only the role in the
    /// worker's metadata.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="maxBytes">The largest message that clients accept.</param>
    public static ListWorkersResponse Of(PlacementSnapshot snapshot, int maxBytes = MaxResponseBytes)
    {
        var response = new ListWorkersResponse();
        response.Workers.AddRange(snapshot.Workers.Values.Select(worker => Describe(worker, snapshot)));
        if (response.CalculateSize() > maxBytes)
        {
            foreach (var worker in response.Workers)
            {
                worker.Collections.Clear();
                var role = worker.Metadata[RoleKey];
                worker.Metadata.Clear();
                worker.Metadata.Add(RoleKey, role);
            }
        }

        return response;
    }

    private static WorkerInfo Describe(Worker worker, PlacementSnapshot snapshot)
    {
        var info = new WorkerInfo
        {
            WorkerId = worker.Id.ToString(CultureInfo.InvariantCulture),
            GrpcAddress = worker.GrpcAddress,
            RaftAddress = worker.RaftAddress,
            LastHeartbeat = worker.LastHeartbeatUnixMs / 1000,
            Healthy = worker.Healthy,
            State = worker switch
            {
                { IsDraining: true } => Protocol.V1.WorkerState.Draining,
                { State: WorkerState.Joining } => Protocol.V1.WorkerState.Joining,
                _ => Protocol.V1.WorkerState.Ready,
            },
        };
        if (worker.IsDown)
        {
            var cause = worker.IsRetired ? "disk lost" : "silent";
            info.Metadata.Add("down", cause);
        }

        if (worker.IsInMaintenance)
        {
            var untilUnixMs = worker.MaintenanceUntilUnixMs.ToString(CultureInfo.InvariantCulture);
            info.Metadata.Add("maintenance_until_unix_ms", untilUnixMs);
        }

        var role = worker.IsSearchOnly ? WorkerCapability.SearchOnly : WorkerCapability.Write;
        info.Metadata.Add(RoleKey, role);
        info.Collections.AddRange(WorkerCollections.GetNames(snapshot, worker));
        return info;
    }
}
