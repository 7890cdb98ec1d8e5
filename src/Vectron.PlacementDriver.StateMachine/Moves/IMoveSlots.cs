using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Says whether the limits have room for another move. The rules depend on the feature level.</summary>
internal interface IMoveSlots
{
    /// <summary>The number of moves that count against <c>max_moves</c>.</summary>
    int UsedCount { get; }

    /// <summary>Counts a move that has just been planned or begun.</summary>
    void AddPlanned(Shard shard, MoveKind kind, ulong sourceId, ulong targetId);

    /// <summary>Counts a move in progress.</summary>
    void AddRunning(Shard shard, ShardMove move);

    /// <summary>Whether a stalled move is waiting for this worker.</summary>
    bool IsSlowTarget(ulong workerId);

    /// <summary>Finds a limit that keeps a move with a target from starting; null if there is none.</summary>
    /// <param name="kind">The kind of move; null for a new shard.</param>
    /// <param name="leaderId">The shard's leader; 0 for none.</param>
    /// <param name="sourceId">The move's source; 0 for none.</param>
    /// <param name="target">The move's target; null to skip the limits that depend on it.</param>
    CodedMessage? FindReachedLimit(MoveKind? kind, ulong leaderId = 0, ulong sourceId = 0, Worker? target = null);

    /// <summary>Finds a limit that keeps a move without a target from starting; null if there is none.</summary>
    CodedMessage? FindLimitOnRemoval(MoveKind kind, ulong leaderId, ulong sourceId);

    /// <summary>How many more moves <c>max_moves_per_worker</c> lets a worker take part in.</summary>
    int CountRoomOfWorker(ulong workerId);

    /// <summary>How many more moves the shards that a worker leads may start.</summary>
    int CountRoomOfLeader(ulong workerId);

    /// <summary>How many more moves <c>max_moves_per_zone</c> lets into a zone.</summary>
    int CountRoomInZone(WorkerLocation location);

    /// <summary>Whether <c>max_moves_per_leader</c>, and no other setting, is what leaves a leader no room.</summary>
    bool IsHeldByLeaderLimit(ulong workerId);
}
