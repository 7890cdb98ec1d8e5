using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Workers;
using WorkerState = Vectron.PlacementDriver.StateMachine.Workers.WorkerState;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Describes workers for the response to ListWorkers.</summary>
internal static class WorkerListing
{
    /// <summary>The largest message that existing clients accept, minus room for framing.</summary>
    public const int MaxResponseBytes = AnswerLimit.ClientBytes - 1024;

    private const string RoleKey = "role";

    /// <summary>Describes a worker without its collections, and with only its role in the metadata.</summary>
    public static WorkerInfo DescribeBriefly(Worker worker)
    {
        var info = Describe(worker, collections: []);
        var role = info.Metadata[RoleKey];
        info.Metadata.Clear();
        info.Metadata.Add(RoleKey, role);
        return info;
    }

    /// <summary>Describes a worker that holds shards of the given collections.</summary>
    public static WorkerInfo Describe(Worker worker, ImmutableArray<string> collections)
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
        info.Collections.AddRange(collections);
        return info;
    }
}
