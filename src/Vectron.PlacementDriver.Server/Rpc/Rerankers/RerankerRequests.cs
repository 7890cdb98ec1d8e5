using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Rerankers;

/// <summary>Maps rerankers' requests to commands.</summary>
internal static class RerankerRequests
{
    /// <summary>Converts a registration. Ignores <c>timestamp</c>, which comes from the reranker's own clock.</summary>
    public static RegisterReranker ToCommand(RegisterRerankerRequest request)
    {
        var validator = new RequestValidator();
        return validator.EnsureValid(new RegisterReranker(
            validator.RequireNonWildcard("reranker grpc_address", request.GrpcAddress),
            [.. request.Capabilities],
            new WorkerResources(request.CpuCores, request.MemoryBytes, request.DiskBytes),
            new WorkerLocation(request.Rack, request.Zone, request.Region)));
    }

    /// <summary>Converts a heartbeat.</summary>
    public static RecordRerankerHeartbeat ToCommand(RerankerHeartbeatRequest request)
    {
        var validator = new RequestValidator();
        return validator.EnsureValid(new RecordRerankerHeartbeat(
            validator.ParseId("reranker_id", request.RerankerId),
            WorkerLoad.None with
            {
                CpuMilliPercent = validator.ToMilliPercent("cpu_usage_percent", request.CpuUsagePercent),
                MemoryMilliPercent = validator.ToMilliPercent("memory_usage_percent", request.MemoryUsagePercent),
                DiskMilliPercent = validator.ToMilliPercent("disk_usage_percent", request.DiskUsagePercent),
                MilliQueriesPerSecond = validator.ToMilliRate("queries_per_second", request.QueriesPerSecond),
            }));
    }
}
