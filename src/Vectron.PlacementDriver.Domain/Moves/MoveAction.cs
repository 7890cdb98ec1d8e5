namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>What to do with a move.</summary>
public enum MoveAction
{
    /// <summary>Nothing: its deadline has not passed.</summary>
    Wait,

    /// <summary>Extend the deadline, doubling the timeout.</summary>
    Retry,

    /// <summary>End the move. The group has not changed.</summary>
    GiveUp,

    /// <summary>Remove the target again, which may be a member by now.</summary>
    RollBack,

    /// <summary>Remove another replica that has died, instead of the live source.</summary>
    RemoveInstead,
}
