using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling.Fixes;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Plans the next moves: moves that fix violations come first, in the order of <see cref="CheckerList"/>. Balancing
/// waits until no other move is due, except in a forecast or at an operator's request. Planning has no side effects,
/// and depends only on its arguments.
/// </summary>
public static class MovePlanner
{
    /// <summary>Plans the moves that may start now.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="loads">
    /// The load of each shard. Pass null to compute the loads from the state, or <see cref="LoadMap.None"/> to ignore
    /// loads.
    /// </param>
    /// <returns>The moves in order of urgency; empty when nothing has to move or no further move may start.</returns>
    public static ImmutableArray<MoveStart> Plan(PlacementSnapshot snapshot, LoadMap? loads = null) =>
        Plan(new MovePlanning(snapshot, enforcesMoveLimits: true), loads);

    /// <summary>
    /// Plans the moves that may start now, except those that balance the workers or spread replicas over zones and
    /// racks. That is much faster, because it does not scan all shards.
    /// </summary>
    public static ImmutableArray<MoveStart> PlanUrgentMoves(PlacementSnapshot snapshot)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: true);
        AddFixes(planning, snapshot.MaySchedule, CheckerList.All.Where(checker => checker is not SpreadChecker));
        return [.. planning.Moves];
    }

    /// <summary>Adds the fixes and then the balancing moves to a plan, except for the kinds that are paused.</summary>
    /// <returns>All moves of the plan.</returns>
    internal static ImmutableArray<MoveStart> Plan(MovePlanning planning, LoadMap? loads = null)
    {
        AddFixes(planning, planning.Snapshot.MaySchedule);
        var areFixesDue = planning.Moves.Count > 0 || planning.HasThrottledMoves;
        var waitsForFixes = areFixesDue && !planning.IsForecast;
        if (planning.Snapshot.MaySchedule(SchedulingKind.Rebalance) && !waitsForFixes)
        {
            BalancingSteps.Plan(planning, loads);
        }

        return [.. planning.Moves];
    }

    /// <summary>Plans the moves that fix violations, regardless of pauses and limits.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="scope">The only shards to fix; null for all.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    internal static ImmutableArray<MoveStart> PlanFixes(
        PlacementSnapshot snapshot, ImmutableSortedSet<ulong>? scope, CancellationToken cancellationToken)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false, cancellationToken) { Scope = scope };
        AddFixes(planning, isAllowed: _ => true);
        return [.. planning.Moves];
    }

    private static void AddFixes(
        MovePlanning planning, Func<SchedulingKind, bool> isAllowed, IEnumerable<Checker>? checkers = null)
    {
        foreach (var checker in checkers ?? CheckerList.All)
        {
            if (checker.FixedBy is not { } kind)
            {
                continue;
            }

            if (isAllowed(kind) && !planning.MustStopPlanning)
            {
                checker.Plan(planning);
            }
        }
    }

    /// <summary>
    /// Plans the <see cref="SchedulingKind.Rebalance"/> moves that may start now at an operator's request, even if a
    /// more urgent move is waiting.
    /// </summary>
    /// <remarks>
    /// Automatic balancing waits before it uses a worker that has just joined and is a shard's last spare worker.
    /// An operator's request ignores this <see cref="NewWorkerWait"/>.
    /// </remarks>
    /// <param name="snapshot">The state.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static ImmutableArray<MoveStart> PlanRebalance(
        PlacementSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        var planning = new MovePlanning(NewWorkerWait.Ignore(snapshot), enforcesMoveLimits: true, cancellationToken);

        // The fixes of some checkers count as rebalancing too.
        AddFixes(planning, kind => kind == SchedulingKind.Rebalance);
        BalancingSteps.Plan(planning);
        return [.. planning.Moves];
    }

    /// <summary>Returns the command for an operator's request to balance; null if it would change nothing.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static StartMoves? CreateRebalanceCommand(
        PlacementSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        var moves = PlanRebalance(snapshot, cancellationToken);
        if (!HasNewWorker(snapshot))
        {
            return moves.IsEmpty ? null : new StartMoves(moves);
        }

        // The command also ends the wait for new workers, so it can have an effect even without moves.
        var hasEffect = !moves.IsEmpty || FindAwaitedNewWorkers(new HealthContext(snapshot)).Length > 0;
        return hasEffect ? new StartMoves(moves) { EndsNewcomerWait = true } : null;
    }

    /// <summary>The ids of the new workers whose wait holds up a balancing move, in ascending order.</summary>
    internal static ulong[] FindAwaitedNewWorkers(HealthContext context)
    {
        var snapshot = context.Snapshot;
        if (!HasNewWorker(snapshot))
        {
            return [];
        }

        // The wait applies only to a move that would use up a shard's last spare worker.
        if (context.Shards.All(shard => context.GetMatchingWorkers(shard).HasSpareWorkerAfterMove(shard)))
        {
            return [];
        }

        // Plan as if there were no wait, and then see which of those moves the wait delays.
        var planning = new MovePlanning(NewWorkerWait.Ignore(snapshot), enforcesMoveLimits: false);
        BalancingSteps.Plan(planning);

        var awaitedIds = new SortedSet<ulong>();
        foreach (var move in planning.Moves)
        {
            var shard = snapshot.Shards[move.ShardId];
            var target = snapshot.Workers[move.TargetId];
            if (NewWorkerWait.DelaysMove(snapshot, context.GetMatchingWorkers(shard), shard, target))
            {
                awaitedIds.Add(target.Id);
            }
        }

        return [.. awaitedIds];
    }

    // The end of the wait is 0 for a worker that is not new.
    private static bool HasNewWorker(PlacementSnapshot snapshot) =>
        snapshot.Workers.Values.Any(worker => NewWorkerWait.GetEndUnixMs(snapshot, worker) != 0);
}
