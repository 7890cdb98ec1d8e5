namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// The phases of a move. Persisted by name. A move that replaces a live replica goes through the phases in the order
/// below. In a move that replaces a dead replica, the two removal phases come first.
/// </summary>
public enum MovePhase
{
    /// <summary>
    /// The shard is in the target worker's assignment list, but the target is not a replica yet. The move waits until
    /// the target runs the shard and the shard's leader sends a heartbeat.
    /// </summary>
    Starting,

    /// <summary>
    /// The target is among the replicas. The move waits until the shard's leader reports the target as a member of
    /// the Raft group.
    /// </summary>
    Adding,

    /// <summary>The target is a member. The move waits until the target has caught up with the other members.</summary>
    CatchingUp,

    /// <summary>
    /// A replica must be removed. The move waits until the removal is safe and the shard's leader sends a heartbeat.
    /// </summary>
    RemovalDue,

    /// <summary>
    /// The source is no longer a replica. The move waits until a leader other than the source reports that the source
    /// has left the group. After that, the shard is removed from the source's assignment list.
    /// </summary>
    Removing,
}
