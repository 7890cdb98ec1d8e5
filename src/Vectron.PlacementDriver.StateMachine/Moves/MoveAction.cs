namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>What to do with a move.</summary>
public enum MoveAction
{
    /// <summary>Do nothing, because the deadline has not passed.</summary>
    Wait,

    /// <summary>Extend the deadline, doubling the timeout.</summary>
    Retry,

    /// <summary>Abort the move. The shard's Raft group has not changed.</summary>
    GiveUp,

    /// <summary>Remove the target, which may already have joined the group.</summary>
    RollBack,

    /// <summary>Like <see cref="RollBack"/>, but the target is not to blame, and gets no cooldown.</summary>
    Withdraw,

    /// <summary>Keep the move's source, which is still live, and remove a dead replica instead.</summary>
    RemoveInstead,

    /// <summary>End the move, because it is no longer needed. The shard's Raft group has not changed.</summary>
    Cancel,

    /// <summary>Begin the phase anew, because the move only waits for other moves. That is no failed attempt.</summary>
    Prolong,
}
