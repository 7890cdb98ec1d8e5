using Grpc.Health.V1;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using static Vectron.PlacementDriver.Benchmarks.Sweeps.Rows.SweepRow;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The rows that ask the cluster, and change nothing.</summary>
internal static class ReadRows
{
    public static IEnumerable<SweepRow> List() =>
        [.. ListClientCalls(), .. ListOperatorCalls(), .. ListStandardCalls(), .. ListPages(), .. ListCommands()];

    private static SweepRow[] ListClientCalls() =>
    [
        Rpc(new GetLeaderRequest()),
        Rpc(new GetWorkerRequest { Collection = "first", VectorId = "vector" }),
        Rpc(new ListWorkersRequest()),
        Rpc(new ListCollectionsRequest()),
        Rpc(new ListWorkersForCollectionRequest { Collection = "first" }),
        Rpc(new GetCollectionStatusRequest { Name = "first" }),
        Rpc(new GetCollectionStatusRequest { Name = "small" }, "small"),
        Rpc(new ListRerankersRequest()),
        Rpc(new GetRerankerRequest()),
        Rpc(site => site.CreateHeartbeat(), "steady"),
        Rpc(new WatchRequest()),
        Rpc(new WatchRequest { Kind = WatchKind.Routes, Collection = "small" }, "small"),
    ];

    private static SweepRow[] ListOperatorCalls() =>
    [
        Rpc(new GetClusterStatusRequest()),
        Rpc(new GetSettingsRequest()),
        Rpc(new GetSettingsHistoryRequest()),
        Rpc(new GetSchedulingRequest()),
        Rpc(new GetProgressRequest()),
        Rpc(new GetProgressRequest { Goal = new() { Balanced = true } }, "balanced"),
        Rpc(new GetProgressRequest { Goal = new() { Replacement = new() { WorkerId = "2" } } }, "replacement"),
        Rpc(new GetHistoryRequest()),
        Rpc(new GetPlacementRequest { Collection = "small" }),
        Rpc(new DescribeCallerRequest()),
        Rpc(new ListRevocationsRequest()),
        Rpc(new ListCallersRequest()),
        Rpc(new DescribeWorkersRequest()),
        Rpc(new DescribeCopiesRequest { Collection = "small" }, "small"),
        Rpc(new DescribeCopiesRequest { Due = 8 }, "due"),
        Rpc(site => new ExplainShardRequest { ShardId = site.Facts.GetNumber("SHARD") }),
        Rpc(new PlanMovesRequest()),
        Rpc(new PlanMovesRequest { Whole = true, DownWorkerIds = { "2" } }, "whole, with a worker down"),
        Rpc(new CanStopRequest { Zone = "zone-1" }),
        Rpc(new DryRunRequest { DeleteCollection = new() { Name = "small" } }, "deletion"),
        Rpc(new DryRunRequest { DrainWorker = new() { WorkerId = "2" } }, "drain"),
        Rpc(new TakeBackupRequest()),
    ];

    private static IEnumerable<SweepRow> ListStandardCalls() =>
    [
        .. Grpc.Health.V1.Health.Descriptor.Methods
            .Where(method => method.InputType == HealthCheckRequest.Descriptor)
            .Select(method => Rpcs<HealthCheckRequest>(method, _ => [new()], "standard health service")),
        Rpc(new Grpc.Reflection.V1.ServerReflectionRequest { ListServices = "" }, "v1"),
        Rpc(new Grpc.Reflection.V1Alpha.ServerReflectionRequest { ListServices = "" }, "v1alpha"),
    ];

    private static SweepRow[] ListPages() =>
    [
        Page("/healthz"),
        Page("/readyz"),
        Page("/debug/state"),
        Page("/"),
        Page("/ui/{**file}", "/ui/app.js"),
        Page("/ui/api/feed"),
        Page("/ui/api/shards/{id}", "/ui/api/shards/SHARD"),

        // A second request would get the stored answer.
        Page("/metrics").Once(),
        Page("/ui/api/progress").Once(),
    ];

    private static SweepRow[] ListCommands() =>
    [
        Command("status", maySayNo: true),
        Command("doctor", maySayNo: true),
        Command("can-stop 2", maySayNo: true),
        Command("verify"),
        Command("members"),
        Command("leader"),
        Command("haproxy-config"),
        Command("workers"),
        Command("collections"),
        Command("collections show small"),
        Command("shards"),
        Command("shards small"),
        Command("route first vector"),
        Command("explain SHARD"),
        Command("plan"),
        Command("moves"),
        Command("history"),
        Command("scheduling"),
        Command("placement show small"),
        Command("settings get"),
        Command("settings history"),
        Command("access revocations"),
        Command("access callers"),
        Command("watch --for 1s").Once(),
        Command("debug FOLDER/debug.zip --http-port HTTP_PORT").Once(),
        Command("backup FOLDER/backup.jsonl"),
    ];
}
