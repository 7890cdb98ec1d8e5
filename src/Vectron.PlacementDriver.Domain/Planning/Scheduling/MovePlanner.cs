using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans the next moves: moves that fix violations come first, in the order of <see cref="CheckerList"/>. Balancing
/// waits until no other move is due. Planning has no side effects, and depends only on its arguments.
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
    /// Plans the moves that will eventually be needed, regardless of the limits on concurrent moves, as far as the
    /// <see cref="PlanBudget"/> allows.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    public static ImmutableArray<MoveStart> PlanAll(PlacementSnapshot snapshot) => Plan(new MovePlanning(snapshot, enforcesMoveLimits: false));

    /// <summary>
    /// Plans the <see cref="SchedulingKind.Rebalance"/> moves that may start now at an operator's request, even if a
    /// more urgent move is waiting. Also uses the new workers that <see cref="NewcomerWait"/> keeps as spare workers.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static ImmutableArray<MoveStart> PlanRebalance(PlacementSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        var planning = new MovePlanning(NewcomerWait.Ignore(snapshot), enforcesMoveLimits: true, cancellationToken);
        PlanViolationFixes(planning, kind => kind == SchedulingKind.Rebalance);
        Balance(planning, loads: null);
        return [.. planning.Moves];
    }

    /// <summary>Returns the command for an operator's request to balance; null if it would change nothing.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static StartMoves? CreateRebalanceCommand(PlacementSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        var moves = PlanRebalance(snapshot, cancellationToken);

        // The request also ends the wait that keeps new workers as spare workers. Without any move to start, a command
        // is needed only if that wait holds up balancing.
        var endsWait = moves.IsEmpty
            ? FindAwaitedNewcomers(new HealthContext(snapshot)).Length > 0
            : snapshot.Workers.Values.Any(worker => NewcomerWait.GetEndUnixMs(snapshot, worker) != 0);
        if (endsWait)
        {
            return new StartMoves(moves) { EndsNewcomerWait = true };
        }

        return moves.IsEmpty ? null : new StartMoves(moves);
    }

    /// <summary>
    /// The new workers that balancing would use now if <see cref="NewcomerWait"/> did not keep them as spare workers,
    /// in order of their ids.
    /// </summary>
    internal static ulong[] FindAwaitedNewcomers(HealthContext context)
    {
        var snapshot = context.Snapshot;

        // Nothing is held back if no worker has a wait (end time 0), or if every shard would keep a spare worker.
        if (snapshot.Workers.Values.All(worker => NewcomerWait.GetEndUnixMs(snapshot, worker) == 0)
            || context.Shards.All(shard => context.GetMatchingWorkers(shard).KeepsSpareWorker(shard)))
        {
            return [];
        }

        var planning = new MovePlanning(NewcomerWait.Ignore(snapshot), enforcesMoveLimits: false);
        Balance(planning, loads: null);
        return
        [
            .. planning.Moves.Select(move => (Shard: snapshot.Shards[move.ShardId], Target: snapshot.Workers[move.TargetId]))
                .Where(move => NewcomerWait.Holds(snapshot, context.GetMatchingWorkers(move.Shard), move.Shard, move.Target))
                .Select(move => move.Target.Id).Distinct().Order(),
        ];
    }

    /// <summary>Plans the moves that fix violations, regardless of pauses and limits.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="scope">The only shards to fix; null for all.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    internal static ImmutableArray<MoveStart> PlanFixes(PlacementSnapshot snapshot, ImmutableSortedSet<ulong>? scope, CancellationToken cancellationToken)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false, cancellationToken) { Scope = scope };
        PlanViolationFixes(planning, _ => true);
        return [.. planning.Moves];
    }

    /// <summary>Adds the moves of all kinds that are not paused to a plan, and returns them.</summary>
    internal static ImmutableArray<MoveStart> Plan(MovePlanning planning, LoadMap? loads = null)
    {
        PlanViolationFixes(planning, planning.Snapshot.MaySchedule);
        var areFixesDue = planning.Moves.Count > 0 || planning.HasThrottledMoves;
        var waitsForFixes = areFixesDue && planning.Context.EnforcesMoveLimits;
        if (planning.Snapshot.MaySchedule(SchedulingKind.Rebalance) && !waitsForFixes)
        {
            Balance(planning, loads);
        }

        return [.. planning.Moves];
    }

    /// <summary>
    /// Spreads the collections, then evens out the replica counts, then the loads. A step waits while the one before it
    /// has work, so that they do not interfere with each other. A forecast is a plan that enforces no move limits. In
    /// a forecast all steps run, unless it has already used up its budget (<c>IsPartial</c>).
    /// </summary>
    internal static void Balance(MovePlanning planning, LoadMap? loads)
    {
        var (snapshot, moveCountBefore) = (planning.Snapshot, planning.Moves.Count);

        // Balancing waits after a worker has changed its location or size. The change may be a mistake, and it affects
        // the shares of all workers.
        if (planning.IsPartial || snapshot.Workers.Values.Any(worker => WorkerChange.HoldsMoves(snapshot, worker)))
        {
            return;
        }

        var isSpreadingThrottled =
            snapshot.FeatureLevel >= FeatureLevels.CollectionSpread && CollectionBalancer.Plan(planning);
        if (isSpreadingThrottled && planning.Context.EnforcesMoveLimits)
        {
            return;
        }

        RebalancePlanner.Plan(planning);
        if (planning.Moves.Count == moveCountBefore || !planning.Context.EnforcesMoveLimits)
        {
            LoadPlanner.Plan(planning, loads ?? LoadMap.Of(snapshot));
        }
    }

    private static void PlanViolationFixes(MovePlanning planning, Func<SchedulingKind, bool> isAllowed)
    {
        foreach (var checker in CheckerList.All)
        {
            if (checker.FixedBy is { } kind && isAllowed(kind) && !planning.IsMoveLimitReached)
            {
                checker.Plan(planning);
            }
        }
    }
}
