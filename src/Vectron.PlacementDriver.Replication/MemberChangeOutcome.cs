namespace Vectron.PlacementDriver.Replication;

/// <summary>The outcome of a request to change the cluster's members.</summary>
public enum MemberChangeOutcome
{
    /// <summary>The change was made, or was not needed.</summary>
    Done,

    /// <summary>This node is not the leader, or lost leadership during the change. Retry on the leader.</summary>
    NotLeader,

    /// <summary>The node named in the request is not a member of the cluster.</summary>
    UnknownNode,

    /// <summary>The change is not allowed, because of the state of the cluster or of the affected node.</summary>
    Refused,

    /// <summary>A node cannot be reached or brought up to date. Retry when it is reachable.</summary>
    Unreachable,

    /// <summary>Nothing was changed, because this follower could not pass the request on. Ask the leader directly.</summary>
    NotForwarded,
}
