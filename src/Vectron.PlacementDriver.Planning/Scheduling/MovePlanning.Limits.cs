using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Applies the limits on concurrent moves. A move that such a limit delays is throttled. A forecast ignores the limits.
internal sealed partial class MovePlanning
{
    private const int MovesPerSwap = 2;

    /// <summary>How many of the moves that checkers asked for are throttled.</summary>
    public int ThrottledMoveCount { get; private set; }

    /// <summary>Whether any move is throttled. Balancing then waits, as that move will change the balance.</summary>
    public bool HasThrottledMoves => ThrottledMoveCount > 0;

    private IMoveSlots Slots => Context.InFlight.Slots;

    // Balancing and other optional moves stop at half of the cluster's limit, to leave room for necessary moves.
    private bool IsHalfOfClusterLimitReached =>
        !IsForecast && Slots.UsedCount >= (Snapshot.Settings.MaxMoves + 1) / 2;

    /// <summary>Whether the cluster-wide limit allows no further move of a kind.</summary>
    public bool IsClusterLimitReached(MoveKind kind) =>
        !IsForecast && Slots.FindReachedLimit(kind) is not null;

    /// <summary>
    /// Whether any concurrency limit delays one move: that of the cluster, the shard's leader, the source or, if one is
    /// given, the target.
    /// </summary>
    public bool IsAtAnyMoveLimit(Shard shard, MoveKind kind, ulong sourceId, Worker? target = null) =>
        !IsForecast && Slots.FindReachedLimit(kind, shard.LeaderId, sourceId, target) is not null;

    /// <summary>
    /// Whether two workers may exchange replicas. The caller has checked each of the two moves on its own. This method
    /// checks that the concurrency limits allow both at once.
    /// </summary>
    public bool HasRoomForSwap(Shard firstShard, Shard secondShard, Worker firstWorker, Worker secondWorker)
    {
        if (IsForecast)
        {
            return true;
        }

        var hasRoom = Slots.UsedCount + MovesPerSwap <= Snapshot.Settings.MaxMoves
            && CanTakePartInSwap(firstWorker)
            && CanTakePartInSwap(secondWorker);
        if (!hasRoom)
        {
            return false;
        }

        var haveSameLeader = firstShard.LeaderId == secondShard.LeaderId;
        return !haveSameLeader || Slots.CountRoomOfLeader(firstShard.LeaderId) >= MovesPerSwap;
    }

    // This is cautious: both moves enter the same zone only if the two workers of the swap share it.
    private bool CanTakePartInSwap(Worker worker) =>
        Slots.CountRoomOfWorker(worker.Id) >= MovesPerSwap && Slots.CountRoomInZone(worker.Location) >= MovesPerSwap;

    private bool IsAtRemovalLimit(Shard shard, MoveKind kind, ulong sourceId) =>
        !IsForecast && Slots.FindLimitOnRemoval(kind, shard.LeaderId, sourceId) is not null;

    private Wait RecordWaitForLimit(Shard shard)
    {
        ThrottledMoveCount++;
        return new Wait(WaitReason.Limit, shard);
    }
}
