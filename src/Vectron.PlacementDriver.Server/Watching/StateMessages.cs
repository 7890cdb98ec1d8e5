using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Converts state objects to protobuf messages: full messages for operators, and reduced messages for gateways.
/// </summary>
internal static class StateMessages
{
    /// <summary>Converts a worker, including only the fields that a gateway needs.</summary>
    public static WorkerView ToRouteView(Worker worker) => new()
    {
        WorkerId = worker.Id,
        GrpcAddress = worker.GrpcAddress,
        Serving = worker.IsServing,
        SearchOnly = worker.IsSearchOnly,
    };

    /// <summary>Converts a worker.</summary>
    public static WorkerView Of(Worker worker)
    {
        var view = ToRouteView(worker);
        view.RaftAddress = worker.RaftAddress;
        view.Healthy = worker.Healthy;
        view.State = WorkerStateName.Of(worker);
        view.Health = HealthNames.Of(HealthOf.Worker(worker));
        view.Draining = worker.IsDraining;
        view.InMaintenance = worker.IsInMaintenance;
        view.Suspect = worker.IsSuspect;
        view.Capabilities.AddRange(worker.Capabilities);
        view.Pool = worker.ShownPool;
        view.Rack = worker.Location.Rack;
        view.Zone = worker.Location.Zone;
        view.Region = worker.Location.Region;
        view.CpuCores = worker.Resources.CpuCores;
        view.MemoryBytes = worker.Resources.MemoryBytes;
        view.DiskBytes = worker.Resources.DiskBytes;
        view.RegisteredUnixMs = worker.RegisteredUnixMs;
        view.Replicas = worker.Shards.Count;
        view.RetiringReplicas = worker.RetiringShards.Count;

        // A shard that is running on the worker, although it was never assigned to that worker; 0 for none.
        view.StrangeShardId = worker.StrangeShardId;

        // Whether the worker reports a state newer than the driver's.
        view.ShowsLaterState = worker.ShowsLaterState == true;
        view.HungShards.AddRange(worker.GetHungShardIds());
        view.LastHeartbeatUnixMs = worker.LastHeartbeatUnixMs;
        view.Load = new WorkerLoadView
        {
            VectorCount = worker.Load.VectorCount,
            MemoryBytes = worker.Load.MemoryBytes,
            CpuMilliPercent = worker.Load.CpuMilliPercent,
            MemoryMilliPercent = worker.Load.MemoryMilliPercent,
            DiskMilliPercent = worker.Load.DiskMilliPercent,
            MilliQueriesPerSecond = worker.Load.MilliQueriesPerSecond,
            ActiveShards = worker.Load.ActiveShards,
        };
        return view;
    }

    /// <summary>Converts a collection.</summary>
    public static CollectionView Of(Collection collection) => new()
    {
        Name = collection.Name,
        Dimension = collection.Dimension,
        Distance = DistanceName.Of(collection.Distance),
        ReplicationFactor = collection.ReplicationFactor,
        CreatedUnixMs = collection.CreatedUnixMs,
        DeleteProtected = collection.IsDeleteProtected,
    };

    /// <summary>Converts the rules by which a collection's replicas are placed.</summary>
    public static PlacementRules RulesOf(Collection collection) => new()
    {
        ReplicationFactor = collection.ReplicationFactor,
        RequiredCapabilities = { collection.Placement.RequiredCapabilities },
        UseZones = { collection.Placement.UseZones },
        AvoidZones = { collection.Placement.AvoidZones },
        Pool = collection.Placement.Pool ?? "",
    };

    /// <summary>
    /// Converts a shard, including only the fields that a gateway needs. The message has the published epoch: the
    /// newest epoch that the shard's leader is believed to know.
    /// </summary>
    public static ShardView ToRouteView(ShardStatus route)
    {
        var view = CreateBaseView(route.Shard);
        view.Epoch = route.Shard.RouteEpoch;
        view.Replicas.AddRange(route.Shard.RouteReplicas);
        view.RouteWorkerIds.AddRange(route.Targets.Select(worker => worker.Id));
        return view;
    }

    /// <summary>Converts a shard, using its current epoch instead of the published epoch.</summary>
    public static ShardView Of(Shard shard)
    {
        var view = CreateBaseView(shard);
        view.Epoch = shard.Epoch;
        view.Replicas.AddRange(shard.Replicas);
        view.Bootstrapped = shard.Bootstrapped;
        view.Retiring = shard.Retiring;
        view.Forming = shard.IsForming;
        view.PlacementReason = shard.PlacementReason;
        view.MarkedWorkerIds.AddRange(shard.GetMarkedWorkerIds());
        view.Move = shard.Move is { } move ? Of(move) : null;
        return view;
    }

    /// <summary>Converts a size. An unknown one stays null.</summary>
    public static SizeView? Of(DataSize? size) =>
        size is { } known ? new SizeView { Vectors = known.Vectors, Bytes = known.Bytes } : null;

    /// <summary>Converts a node.</summary>
    public static NodeView Of(Peer peer) => new()
    {
        NodeId = peer.NodeId,
        GrpcAddress = peer.GrpcAddress,
        RaftAddress = peer.RaftAddress,
        Incarnation = peer.Incarnation,
        Version = peer.Version,
    };

    /// <summary>Converts the settings to a dictionary keyed by setting name.</summary>
    public static Dictionary<string, long> SettingsOf(PlacementSnapshot state) =>
        SettingCatalog.All
            .ToDictionary(setting => setting.Name, setting => setting.Read(state.Settings), StringComparer.Ordinal);

    private static ShardView CreateBaseView(Shard shard) => new()
    {
        ShardId = shard.Id,
        Collection = shard.Collection,
        KeyRangeStart = shard.Range.Start,
        KeyRangeEnd = shard.Range.End,
        LeaderId = shard.LeaderId,
    };

    private static MoveView Of(ShardMove move) => new()
    {
        Kind = MoveName.Of(move.Kind),
        Phase = MoveName.Of(move.Phase),
        SourceWorkerId = move.SourceId,
        TargetWorkerId = move.TargetId,
        StartedUnixMs = move.StartedUnixMs,
        PhaseSinceUnixMs = move.PhaseSinceUnixMs,
        Reason = move.Reason,
    };
}
