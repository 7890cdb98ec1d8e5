using System.Collections.Immutable;
using Google.Protobuf.Collections;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Maps workers' requests to commands.</summary>
internal static class WorkerRequests
{
    /// <summary>Converts a registration. Ignores <c>timestamp</c>, which comes from the worker's own clock.</summary>
    public static RegisterWorker ToCommand(RegisterWorkerRequest request)
    {
        var validator = new RequestValidator();
        return validator.EnsureValid(new RegisterWorker(
            validator.RequireNonWildcard("worker grpc_address", request.GrpcAddress),
            validator.RequireNonWildcard("worker raft_address", request.RaftAddress),
            [.. request.Capabilities],
            new WorkerResources(request.CpuCores, request.MemoryBytes, request.DiskBytes),
            new WorkerLocation(request.Rack, request.Zone, request.Region),
            request.DataIncarnation));
    }

    /// <summary>
    /// Converts a heartbeat. Invalid shard metrics are dropped and oversized metrics are capped, so that a bad metric
    /// does not cause the heartbeat to be rejected. Latencies are ignored because no planner uses them. Leader transfer
    /// acknowledgements are ignored because the new leader reports the transfer itself.
    /// </summary>
    public static RecordHeartbeat ToCommand(HeartbeatRequest request)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseWorkerId(request.WorkerId);
        var load = ToWorkerLoad(request, validator);

        // The driver counts these ids to check that all assigned shards are running. A duplicate id would raise the
        // count and could hide a stopped shard.
        var runningShards = RemoveDuplicates(request.RunningShards);
        var leaders = Map(request.ShardLeaderInfo, info => new ShardLeaderReport(info.ShardId, info.LeaderId));
        var memberships = Map(request.ShardMembership, ToMembershipReport);
        var progress = Map(
            request.ShardProgress,
            info => new ShardProgressReport(info.ShardId, info.AppliedIndex, info.ShardEpoch));
        var origins = Map(
            request.ShardOrigins,
            info => new OriginReport(info.ShardId, info.OriginId, info.Following, info.SealedEpoch));
        var command = new RecordHeartbeat(workerId, load, runningShards, leaders, memberships, progress)
        {
            ShardLoads = ToShardLoads(request.ShardMetrics),
            Origins = origins,
            Nodes = request.ShardNodes.Count == 0
                ? null
                : Map(request.ShardNodes, info => new ShardNodeReport(info.ShardId, info.NodeId)),
        };
        return validator.EnsureValid(command);
    }

    private static ShardMembershipReport ToMembershipReport(ShardMembershipInfo info) => info.LearnerIds.Count == 0
        ? new(info.ShardId, info.ConfigChangeId, [.. info.NodeIds])
        : new(info.ShardId, info.ConfigChangeId, [.. info.NodeIds.Union(info.LearnerIds)])
        {
            Learners = [.. info.LearnerIds],
        };

    private static WorkerLoad ToWorkerLoad(HeartbeatRequest request, RequestValidator validator) => new(
        validator.RequireNonNegative("vector_count", request.VectorCount),
        validator.RequireNonNegative("memory_bytes", request.MemoryBytes),
        validator.ToMilliPercent("cpu_usage_percent", request.CpuUsagePercent),
        validator.ToMilliPercent("memory_usage_percent", request.MemoryUsagePercent),
        validator.ToMilliPercent("disk_usage_percent", request.DiskUsagePercent),
        validator.ToMilliRate("queries_per_second", request.QueriesPerSecond),
        validator.RequireNonNegative("active_shards", request.ActiveShards));

    // Distinct would build a hash set for every heartbeat, although duplicates are rare.
    private static ImmutableArray<ulong> RemoveDuplicates(RepeatedField<ulong> ids)
    {
        var all = Map(ids, id => id);
        var sorted = all.Sort();
        for (var i = 1; i < sorted.Length; i++)
        {
            if (sorted[i] == sorted[i - 1])
            {
                return [.. all.Distinct()];
            }
        }

        return all;
    }

    // Unlike LINQ, this allocates only the result.
    private static ImmutableArray<TResult> Map<T, TResult>(RepeatedField<T> items, Func<T, TResult> map)
    {
        if (items.Count == 0)
        {
            return [];
        }

        var mapped = ImmutableArray.CreateBuilder<TResult>(items.Count);
        for (var i = 0; i < items.Count; i++)
        {
            mapped.Add(map(items[i]));
        }

        return mapped.MoveToImmutable();
    }

    private static ImmutableArray<ShardLoad> ToShardLoads(RepeatedField<ShardMetrics> metrics)
    {
        if (metrics.Count == 0)
        {
            return [];
        }

        return [.. metrics.Where(IsValid).Select(ToCappedLoad)];
    }

    private static bool IsValid(ShardMetrics metrics) =>
        metrics.VectorCount >= 0 && metrics.QueriesPerSecond >= 0 && float.IsFinite(metrics.QueriesPerSecond);

    private static ShardLoad ToCappedLoad(ShardMetrics metrics)
    {
        var milliQueriesPerSecond = Math.Round(metrics.QueriesPerSecond * 1000.0);
        return new ShardLoad(
            metrics.ShardId,
            Math.Min(metrics.VectorCount, ShardLoad.MaxVectors),
            (long)Math.Min(milliQueriesPerSecond, ShardLoad.MaxMilliQueriesPerSecond));
    }
}
