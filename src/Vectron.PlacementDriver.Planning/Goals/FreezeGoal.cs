using Vectron.PlacementDriver.StateMachine.Freezing;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>The freeze can be ended without force, or there is none.</summary>
public static class FreezeGoal
{
    /// <summary>Counts the obstacles.</summary>
    public static GoalStatus Check(PlacementSnapshot state)
    {
        var obstacles = state.Freeze is { } freeze ? FreezeReview.Of(state, freeze).Obstacles : [];
        return obstacles.IsEmpty
            ? GoalStatus.Reached
            : new(obstacles.Length, GoalVerdict.Pending, string.Join("; ", obstacles));
    }
}
