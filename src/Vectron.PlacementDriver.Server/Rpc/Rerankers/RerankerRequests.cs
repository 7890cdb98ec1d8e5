using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Rpc.Rerankers;

/// <summary>Maps rerankers' requests to commands.</summary>
internal static class RerankerRequests
{
    /// <summary>Converts a registration. Ignores <c>timestamp</c>, which comes from the reranker's own clock.</summary>
    public static RegisterReranker ToCommand(RegisterRerankerRequest request)
    {
        var check = new RequestCheck();
        return check.Pass(new RegisterReranker(
            check.RequireDialable("reranker grpc_address", request.GrpcAddress),
            [.. request.Capabilities],
            new WorkerResources(request.CpuCores, request.MemoryBytes, request.DiskBytes),
            new WorkerLocation(request.Rack, request.Zone, request.Region)));
    }

    /// <summary>Converts a heartbeat.</summary>
    public static RecordRerankerHeartbeat ToCommand(RerankerHeartbeatRequest request)
    {
        var check = new RequestCheck();
        return check.Pass(new RecordRerankerHeartbeat(
            check.Id("reranker_id", request.RerankerId),
            WorkerLoad.None with
            {
                CpuMilliPercent = check.MilliPercent("cpu_usage_percent", request.CpuUsagePercent),
                MemoryMilliPercent = check.MilliPercent("memory_usage_percent", request.MemoryUsagePercent),
                DiskMilliPercent = check.MilliPercent("disk_usage_percent", request.DiskUsagePercent),
                MilliQueriesPerSecond = check.MilliRate("queries_per_second", request.QueriesPerSecond),
            }));
    }
}
