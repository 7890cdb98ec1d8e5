using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// The moves in progress: what they mean for each worker, and whether they leave room for another. Not thread-safe.
/// </summary>
/// <remarks>A move is <em>optional</em> if it is only for balance, placement rules or a damaged copy.</remarks>
internal sealed class MovesInFlight
{
    private readonly IPlacementState state;
    private readonly MoveCounts all;

    private MovesInFlight(IPlacementState state, bool reservesRepairSlots)
    {
        this.state = state;
        all = new MoveCounts(state);
        Slots = state.FeatureLevel >= Level13.CopyLimits
            ? new CopyQueue(state, reservesRepairSlots)
            : new Level12Slots(state, reservesRepairSlots);
    }

    /// <summary>The number of moves in progress.</summary>
    public int Total => all.Total;

    /// <summary>Estimates the disk that the moves' copies take.</summary>
    internal DiskEstimator Disks => all.Disks;

    /// <summary>The room that the moves leave for others.</summary>
    internal IMoveSlots Slots { get; }

    /// <summary>The shards that lack a voter because of a repair, or are about to.</summary>
    internal List<Shard> WeakenedShards => field ??= RemovalFirst.FindWeakenedShards(state);

    /// <summary>Counts the moves in progress in a state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="reservesRepairSlots">Whether optional moves must leave room for repairs and drains.</param>
    public static MovesInFlight Of(IPlacementState state, bool reservesRepairSlots = false)
    {
        var moves = new MovesInFlight(state, reservesRepairSlots);
        foreach (var id in state.MovingShards)
        {
            if (state.FindShard(id) is { Move: { } move } shard)
            {
                moves.AddFromState(shard, move);
            }
        }

        return moves;
    }

    /// <summary>The number of moves to or from a worker. Moves away from an unhealthy worker do not count.</summary>
    public int CountForWorker(ulong workerId) => all.GetWorkerCounts(workerId).Moves;

    /// <summary>The number of replicas that will move to a worker but are not in its assignment list yet.</summary>
    public int CountArrivingReplicas(ulong workerId) => all.GetWorkerCounts(workerId).Arriving;

    /// <summary>The number of moving shards whose leader is the given worker.</summary>
    public int CountForLeader(ulong workerId) => all.GetLeaderCounts(workerId).Moves;

    /// <summary>
    /// The number of replicas that a worker will hold once all moves are complete. This is the length of its assignment
    /// list, minus retiring and leaving replicas, plus arriving replicas.
    /// </summary>
    public int GetProjectedReplicaCount(Worker worker)
    {
        var counts = all.GetWorkerCounts(worker.Id);
        return worker.Shards.Count - worker.RetiringShards.Count - counts.Leaving + counts.Arriving;
    }

    /// <summary>The size of the replicas that are yet to reach a worker; zero if its disk size is unknown.</summary>
    internal ReplicaSize GetIncomingSize(ulong workerId) => all.GetIncomingSize(workerId);

    /// <summary>Counts a move that has just been planned or begun, so its replicas have yet to move.</summary>
    internal void Add(Shard shard, MoveKind kind, ulong sourceId, ulong targetId)
    {
        all.Add(shard, kind, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);
        Slots.AddPlanned(shard, kind, sourceId, targetId);
        if (kind == MoveKind.CopyRepair && targetId == 0 && WeakenedShards.All(other => other.Id != shard.Id))
        {
            WeakenedShards.Add(shard);
        }
    }

    private void AddFromState(Shard shard, ShardMove move)
    {
        // A replica is leaving while the source's assignment list still has it, and arriving until the target's has it.
        var isLeaving = shard.IsHost(move.SourceId);
        var isArriving = move.HasTarget && !shard.IsHost(move.TargetId);
        all.Add(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
        Slots.AddRunning(shard, move);
    }
}
