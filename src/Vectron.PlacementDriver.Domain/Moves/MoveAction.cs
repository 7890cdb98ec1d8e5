namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>What to do with a move.</summary>
public enum MoveAction
{
    /// <summary>Do nothing, because the deadline has not passed.</summary>
    Wait,

    /// <summary>Extend the deadline, doubling the timeout.</summary>
    Retry,

    /// <summary>Abort the move. The group has not changed.</summary>
    GiveUp,

    /// <summary>Remove the target, which may already have joined the group.</summary>
    RollBack,

    /// <summary>Keep the live source, and remove a replica that has died instead.</summary>
    RemoveInstead,
}
