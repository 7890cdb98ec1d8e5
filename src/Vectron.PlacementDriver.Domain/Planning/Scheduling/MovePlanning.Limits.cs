using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

// Decides when a plan is full. An ordinary plan enforces the limits on concurrent moves, and a forecast ignores them.
// When the budget of work is used up, a forecast stops, while an ordinary plan goes on with a sample (see ShouldTry).
internal sealed partial class MovePlanning
{
    // Once this many moves have found their targets busy, planning leaves the remaining shards to a later plan.
    private const int MaxBusyTargets = 1_000;

    private const int MovesPerSwap = 2;

    private int busyTargetCount;

    /// <summary>Counts the work of planning.</summary>
    public PlanBudget Budget { get; }

    /// <summary>Whether this is a forecast that stopped early, so that more moves may be needed.</summary>
    public bool IsPartial => !Context.EnforcesMoveLimits && Budget.IsExhausted;

    /// <summary>Whether no further move may start, not even a repair, which has the highest limit.</summary>
    public bool IsMoveLimitReached => IsPartial || AreTooManyTargetsBusy || IsLimitReachedFor(MoveKind.Repair);

    private bool AreTooManyTargetsBusy => Context.EnforcesMoveLimits && busyTargetCount >= MaxBusyTargets;

    /// <summary>Whether no further balancing move may start.</summary>
    public bool IsBalancingLimitReached => IsPartial || IsOptionalMoveLimitReached;

    // Balancing and other optional moves stop at half of the cluster's limit, to leave room for necessary moves.
    private bool IsOptionalMoveLimitReached =>
        Context.EnforcesMoveLimits && Context.InFlight.Total >= (Snapshot.Settings.MaxMoves + 1) / 2;

    /// <summary>How many of the moves that checkers asked for are throttled: a concurrency limit delays them.</summary>
    public int ThrottledMoveCount { get; private set; }

    /// <summary>Whether any move is throttled. Balancing then waits, as that move will change the balance.</summary>
    public bool HasThrottledMoves => ThrottledMoveCount > 0;

    /// <summary>Whether to spend work on finding a move for the given shard id or worker id.</summary>
    public bool ShouldTry(ulong id)
    {
        var mustSaveWork = Budget.IsExhausted && Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread;
        if (!mustSaveWork)
        {
            return true;
        }

        // Try only a sample of the ids. The sample changes with the clock, so later plans try the other ids.
        const int SamplingRatio = 64;
        var clockSeconds = (ulong)(Snapshot.ClockUnixMs / 1000);
        return (id + clockSeconds) % SamplingRatio == 0;
    }

    /// <summary>Whether the cluster-wide limit allows no further move of a kind.</summary>
    public bool IsLimitReachedFor(MoveKind kind) =>
        Context.EnforcesMoveLimits && Context.InFlight.FindReachedLimit(kind) is not null;

    /// <summary>
    /// Whether any concurrency limit delays one move: that of the cluster, the shard's leader, the source or, if one is
    /// given, the target.
    /// </summary>
    public bool IsMoveThrottled(Shard shard, MoveKind kind, ulong sourceId, Worker? target = null) =>
        Context.EnforcesMoveLimits
        && Context.InFlight.FindReachedLimit(kind, shard.LeaderId, sourceId, target) is not null;

    /// <summary>
    /// Whether two workers may exchange replicas. The caller has checked each of the two moves on its own. This method
    /// checks that the concurrency limits allow both at once.
    /// </summary>
    public bool HasRoomForSwap(Shard firstShard, Shard secondShard, Worker firstWorker, Worker secondWorker)
    {
        if (!Context.EnforcesMoveLimits)
        {
            return true;
        }

        var moves = Context.InFlight;
        var settings = Snapshot.Settings;
        var hasRoom = moves.Total + MovesPerSwap <= settings.MaxMoves
            && CanTakePartInSwap(firstWorker)
            && CanTakePartInSwap(secondWorker);
        if (!hasRoom)
        {
            return false;
        }

        var haveSameLeader = firstShard.LeaderId == secondShard.LeaderId;
        return !haveSameLeader
            || moves.CountForLeader(firstShard.LeaderId) + MovesPerSwap <= settings.MaxMovesPerLeader;
    }

    // The zone check is cautious: it assumes that both moves enter this zone, as they do if the workers share it.
    private bool CanTakePartInSwap(Worker worker) =>
        Context.InFlight.CountForWorker(worker.Id) + MovesPerSwap <= Snapshot.Settings.MaxMovesPerWorker
        && Context.InFlight.CountIntoZone(worker.Location) + MovesPerSwap <= Snapshot.Settings.MaxMovesPerZone;

    private Wait RecordThrottledMove(Shard shard)
    {
        ThrottledMoveCount++;
        return new Wait(WaitReason.Limit, shard);
    }

    private void RecordBusyTarget()
    {
        if (Snapshot.FeatureLevel >= FeatureLevels.RepairsFirst)
        {
            busyTargetCount++;
        }
    }
}
