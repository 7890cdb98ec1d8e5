namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// The phases of a move. Persisted by name. A live replica is replaced in the order below. For a dead replica, the last
/// two phases come first.
/// </summary>
public enum MovePhase
{
    /// <summary>
    /// The shard is in the target's list, but the target is not a replica yet. Waits until the target runs the shard
    /// and the shard's leader sends a heartbeat.
    /// </summary>
    Starting,

    /// <summary>
    /// The target is among the replicas. Waits until the leader reports the target as a member of the group.
    /// </summary>
    Adding,

    /// <summary>The target is a member. Waits until the target has caught up with the other members.</summary>
    CatchingUp,

    /// <summary>A replica must be removed. Waits until that is safe and the shard's leader sends a heartbeat.</summary>
    RemovalDue,

    /// <summary>
    /// The source is no longer a replica. Waits until a leader other than the source reports that the source has left
    /// the group. Only then does the shard leave the source's list.
    /// </summary>
    Removing,
}
