namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>The verdict of a decider on placing a replica on a worker.</summary>
public enum Verdict
{
    /// <summary>No objection.</summary>
    Yes,

    /// <summary>The move must wait, because too many moves are in progress.</summary>
    Throttle,

    /// <summary>The worker is rejected for as long as the cause persists.</summary>
    No,
}
