using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// Rules for workers that use the <see cref="WorkerProtocol.Basic"/> protocol. Their heartbeats do not list running
/// shards, members, epochs or log indexes. The driver therefore assumes that such a worker runs a shard if it reports
/// a leader for that shard. Membership changes cannot be verified.
/// </summary>
internal static class BasicWorkers
{
    /// <summary>
    /// The protocol of a worker after a heartbeat; null until the worker has reported enough to identify its protocol.
    /// Always null at the feature levels that do not record the protocol.
    /// </summary>
    public static WorkerProtocol? DetectProtocol(IPlacementState state, Worker worker, RecordHeartbeat heartbeat)
    {
        if (state.FeatureLevel < Level3.BasicWorkers)
        {
            return null;
        }

        if (IsExtended(worker) || HasExtendedFields(heartbeat))
        {
            return WorkerProtocol.Extended;
        }

        // A heartbeat without leader reports could come from either kind of worker, so it changes nothing.
        return heartbeat.Leaders.IsEmpty ? worker.Protocol : WorkerProtocol.Basic;
    }

    /// <summary>
    /// Whether a worker uses the extended protocol. The worker's stored reports are checked too, because a new cluster
    /// starts at a feature level that does not record <see cref="Worker.Protocol"/>.
    /// </summary>
    public static bool IsExtended(Worker worker) =>
        worker.Protocol == WorkerProtocol.Extended || HasStoredExtendedFields(worker);

    /// <summary>The shards that a basic worker runs.</summary>
    public static ImmutableArray<ulong> FindRunningShards(RecordHeartbeat heartbeat) =>
        [.. heartbeat.Leaders.Select(report => report.ShardId).Distinct()];

    /// <summary>
    /// Explains why a shard's members must not change. Only the shard's leader can confirm a membership change, and a
    /// basic worker that is or becomes the leader would never confirm it.
    /// </summary>
    /// <returns>Null when no basic worker can lead the shard.</returns>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard)
    {
        var basicHostId = FindBasicHost(state, shard);
        var hasBasicHost = basicHostId != 0;
        return hasBasicHost ? MessageCode.BasicWorkerInShard.With(basicHostId, shard.Id) : null;
    }

    /// <summary>
    /// Finds a basic worker that holds a replica of the shard or is joining it; 0 for none. Dead replicas are ignored.
    /// </summary>
    public static ulong FindBasicHost(IPlacementState state, Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (state.FindWorker(id) is { IsBasic: true } && !state.IsDead(shard, id))
            {
                return id;
            }
        }

        return state.FindWorker(shard.JoiningWorkerId) is { IsBasic: true } ? shard.JoiningWorkerId : 0;
    }

    private static bool HasExtendedFields(RecordHeartbeat heartbeat) =>
        !heartbeat.RunningShards.IsEmpty
        || !heartbeat.Memberships.IsEmpty
        || !heartbeat.Progress.IsEmpty
        || !heartbeat.ShardLoads.IsEmpty
        || !heartbeat.Origins.IsEmpty
        || HasExtendedMetrics(heartbeat.Load);

    // Checks the worker's registration and the values stored from its earlier heartbeats.
    private static bool HasStoredExtendedFields(Worker worker) =>
        worker.Resources is not { CpuCores: 0, MemoryBytes: 0, DiskBytes: 0 }
        || worker.Location is not { Rack: "", Zone: "", Region: "" }
        || worker.DataIncarnation.Length > 0
        || ReplicaIndexes.AreReported(worker)
        || HasExtendedMetrics(worker.Load);

    private static bool HasExtendedMetrics(WorkerLoad load) =>
        load.CpuMilliPercent != 0
        || load.MemoryMilliPercent != 0
        || load.DiskMilliPercent != 0
        || load.MilliQueriesPerSecond != 0
        || load.ActiveShards != 0;
}
