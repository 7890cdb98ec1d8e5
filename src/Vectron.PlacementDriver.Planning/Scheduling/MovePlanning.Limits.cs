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

    // Balancing and other optional moves stop at half of the cluster's limit, to leave room for necessary moves.
    private bool IsHalfOfClusterLimitReached =>
        !IsForecast && Context.InFlight.UsedSlots >= (Snapshot.Settings.MaxMoves + 1) / 2;

    /// <summary>Whether the cluster-wide limit allows no further move of a kind.</summary>
    public bool IsClusterLimitReached(MoveKind kind) =>
        !IsForecast && Context.InFlight.FindReachedLimit(kind) is not null;

    /// <summary>
    /// Whether any concurrency limit delays one move: that of the cluster, the shard's leader, the source or, if one is
    /// given, the target.
    /// </summary>
    public bool IsAtAnyMoveLimit(Shard shard, MoveKind kind, ulong sourceId, Worker? target = null) =>
        !IsForecast && Context.InFlight.FindReachedLimit(kind, shard.LeaderId, sourceId, target) is not null;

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

        var moves = Context.InFlight;
        var settings = Snapshot.Settings;
        var hasRoom = moves.UsedSlots + MovesPerSwap <= settings.MaxMoves
            && CanTakePartInSwap(firstWorker)
            && CanTakePartInSwap(secondWorker);
        if (!hasRoom)
        {
            return false;
        }

        var haveSameLeader = firstShard.LeaderId == secondShard.LeaderId;
        return !haveSameLeader
            || moves.CountSlotsOfLeader(firstShard.LeaderId) + MovesPerSwap <= settings.MaxMovesPerLeader;
    }

    private bool CanTakePartInSwap(Worker worker) =>
        Context.InFlight.CountSlotsOfWorker(worker.Id) + MovesPerSwap <= Snapshot.Settings.MaxMovesPerWorker
        && HasZoneRoomForBothMoves(worker);

    // This is cautious: both moves enter the same zone only if the two workers of the swap share it.
    private bool HasZoneRoomForBothMoves(Worker worker) =>
        Context.InFlight.CountIntoZone(worker.Location) + MovesPerSwap <= Snapshot.Settings.MaxMovesPerZone;

    private Wait RecordWaitForLimit(Shard shard)
    {
        ThrottledMoveCount++;
        return new Wait(WaitReason.Limit, shard);
    }
}
