namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>What happened to one of the driver's nodes. Persisted by name: never rename a member.</summary>
public enum MemberChange
{
    /// <summary>The node became a member.</summary>
    Added,

    /// <summary>The node is no longer a member.</summary>
    Removed,

    /// <summary>The node is a member again, with a new data directory.</summary>
    Readmitted,

    /// <summary>The node handed its leadership to another.</summary>
    HandedOver,

    /// <summary>The node no longer answers the leader.</summary>
    Lost,

    /// <summary>The node answers again.</summary>
    Returned,
}
