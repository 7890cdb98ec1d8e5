using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;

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
        Plan(snapshot, loads, enforcesMoveLimits: true);

    /// <summary>Plans all moves that will eventually be needed, regardless of the limits on concurrent moves.</summary>
    /// <param name="snapshot">The state.</param>
    public static ImmutableArray<MoveStart> PlanAll(PlacementSnapshot snapshot) => Plan(snapshot, loads: null, enforcesMoveLimits: false);

    /// <summary>Plans only the <see cref="SchedulingKind.Rebalance"/> moves that may start now, even if a more urgent move is waiting.</summary>
    /// <param name="snapshot">The state.</param>
    public static ImmutableArray<MoveStart> PlanRebalance(PlacementSnapshot snapshot)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: true);
        PlanViolationFixes(planning, kind => kind == SchedulingKind.Rebalance);
        Balance(planning, loads: null);
        return [.. planning.Moves];
    }

    /// <summary>Plans all moves that fix violations, regardless of pauses and limits.</summary>
    internal static ImmutableArray<MoveStart> PlanFixes(PlacementSnapshot snapshot)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false);
        PlanViolationFixes(planning, _ => true);
        return [.. planning.Moves];
    }

    private static void PlanViolationFixes(MovePlanning planning, Func<SchedulingKind, bool> isAllowed)
    {
        foreach (var checker in CheckerList.All)
        {
            if (checker.FixedBy is { } kind && isAllowed(kind))
            {
                checker.Plan(planning);
            }
        }
    }

    private static ImmutableArray<MoveStart> Plan(PlacementSnapshot snapshot, LoadMap? loads, bool enforcesMoveLimits)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits);
        PlanViolationFixes(planning, snapshot.MaySchedule);
        if (snapshot.MaySchedule(SchedulingKind.Rebalance) && ((planning.Moves.Count == 0 && !planning.HasThrottledMoves) || !enforcesMoveLimits))
        {
            Balance(planning, loads);
        }

        return [.. planning.Moves];
    }

    // Balance replica counts first. Balance loads only if the first step planned no moves, so that the two kinds of
    // balancing do not interfere with each other. When move limits are not enforced, both steps always run.
    private static void Balance(MovePlanning planning, LoadMap? loads)
    {
        var moveCountBefore = planning.Moves.Count;
        RebalancePlanner.Plan(planning);
        if (planning.Moves.Count == moveCountBefore || !planning.Context.EnforcesMoveLimits)
        {
            LoadPlanner.Plan(planning, loads ?? LoadMap.Of(planning.Snapshot));
        }
    }
}
