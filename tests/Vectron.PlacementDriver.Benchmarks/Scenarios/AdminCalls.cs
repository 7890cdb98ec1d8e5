using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// The calls that <see cref="AdminCallsScenario"/> measures: all that read or change the placement. Left out are streams of
/// the whole state (watches and backups), restores, imports and changes of the driver's members.
/// </summary>
internal static class AdminCalls
{
    private const string Collection = "collection-7";

    /// <summary>Lists the calls. In the scenario's states, workers 1 and 2 are up and worker 3 is down.</summary>
    public static IEnumerable<(string Name, Func<Task> Call)> List(RunningServer server) => [.. ListReads(server), .. ListChanges(server)];

    private static (string, Func<Task>)[] ListReads(RunningServer server)
    {
        var operations = new OperationsService.OperationsServiceClient(server.Channel);
        var cluster = new ClusterService.ClusterServiceClient(server.Channel);
        var workers = new WorkerService.WorkerServiceClient(server.Channel);
        return
        [
            Of("status", () => cluster.GetClusterStatusAsync(new())),
            Of("settings", () => cluster.GetSettingsAsync(new())),
            Of("settings history", () => cluster.GetSettingsHistoryAsync(new())),
            Of("scheduling", () => operations.GetSchedulingAsync(new())),
            Of("history", () => operations.GetHistoryAsync(new())),
            Of("moves", () => operations.GetProgressAsync(new())),
            Of("goal", () => operations.GetProgressAsync(new() { Goal = new() { Balanced = true } })),
            Of("plan", () => operations.PlanMovesAsync(new())),
            Of("whole plan", () => operations.PlanMovesAsync(new() { Whole = true })),
            Of("plan with assumptions", () => operations.PlanMovesAsync(new() { DrainingWorkerIds = { "2" }, DownWorkerIds = { "1" } })),
            Of("explain", () => operations.ExplainShardAsync(new() { ShardId = 999, WorkerId = "2" })),
            Of("can-stop", () => operations.CanStopAsync(new() { Zone = "z2" })),
            Of("workers", () => workers.DescribeWorkersAsync(new())),
            Of("due scrubs", () => workers.DescribeCopiesAsync(new() { Due = 16 })),
            Of("copies", () => workers.DescribeCopiesAsync(new() { Collection = Collection })),
            Of("placement", () => new CollectionService.CollectionServiceClient(server.Channel).GetPlacementAsync(new() { Collection = Collection })),
        ];
    }

    private static (string, Func<Task>)[] ListChanges(RunningServer server)
    {
        var operations = new OperationsService.OperationsServiceClient(server.Channel);
        var workers = new WorkerService.WorkerServiceClient(server.Channel);
        var collections = new CollectionService.CollectionServiceClient(server.Channel);
        var dryRuns = new DryRunService.DryRunServiceClient(server.Channel);
        var rules = new SetPlacementRequest { Collection = Collection, Rules = new() { ReplicationFactor = 3, UseZones = { "z2" } }, RequireEnoughWorkers = true };
        var creation = new CreateCustomCollectionRequest { Name = "new", Dimension = 8, Shards = 1_024 };
        var drain = new DrainWorkerRequest { WorkerId = "2" };
        return
        [
            Of("placement set", () => collections.SetPlacementAsync(rules)),
            Of("dry run of placement set", () => dryRuns.DryRunAsync(new() { SetPlacement = rules })),
            Of("drain", () => server.Placement.DrainWorkerAsync(drain)),
            Of("dry run of drain", () => dryRuns.DryRunAsync(new() { DrainWorker = drain })),
            Of("create", () => collections.CreateCustomCollectionAsync(creation)),
            Of("dry run of create", () => dryRuns.DryRunAsync(new() { CreateCustomCollection = creation })),
            Of("delete", () => server.Placement.DeleteCollectionAsync(new() { Name = Collection })),
            Of("protect", () => collections.SetDeleteProtectionAsync(new() { Collection = Collection, DeleteProtected = true })),
            Of("undrain", () => workers.UndrainWorkerAsync(new() { WorkerId = "2" })),
            Of("maintenance", () => workers.SetMaintenanceAsync(new() { WorkerId = "2" })),
            Of("disk-lost", () => workers.DeclareDiskLostAsync(new() { WorkerId = "3", Force = true })),
            Of("remove", () => server.Placement.RemoveWorkerAsync(new() { WorkerId = "3" })),
            Of("rebalance", () => server.Placement.RebalanceAsync(new())),
            Of("plan apply", () => operations.ApplyPlanAsync(new() { Hash = new string('0', 64) })),
            Of("moves start", () => operations.MoveReplicaAsync(new() { ShardId = 1, SourceWorkerId = "2", TargetWorkerId = "5" })),
            Of("moves cancel", () => operations.CancelMoveAsync(new() { ShardId = 1 })),
            Of("pause", () => operations.PauseSchedulingAsync(new() { Kind = "drain" })),
            Of("resume", () => operations.ResumeSchedulingAsync(new() { Kind = "drain" })),
            Of("settings set", () => new ClusterService.ClusterServiceClient(server.Channel).UpdateSettingsAsync(new() { Values = { ["max_moves"] = 300 } })),
            Of("freeze", () => operations.DeclareRestoreAsync(new())),
        ];
    }

    private static (string, Func<Task>) Of<T>(string name, Func<AsyncUnaryCall<T>> call) => (name, () => call().ResponseAsync);
}
