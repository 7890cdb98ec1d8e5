namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Whether a goal holds. The protocol uses the same numbers.</summary>
public enum GoalVerdict
{
    /// <summary>The driver may still get there. This is also the verdict in doubt.</summary>
    Pending = 1,

    /// <summary>The goal holds.</summary>
    Reached = 2,

    /// <summary>Somebody has undone the change, or a cancelled move will not be planned again.</summary>
    Withdrawn = 3,

    /// <summary>Nothing that remains can go on until an operator acts.</summary>
    NeedsOperator = 4,
}
