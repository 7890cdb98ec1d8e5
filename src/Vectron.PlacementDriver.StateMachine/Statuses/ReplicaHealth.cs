namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>
/// Whether a replica runs. <see cref="CopyHealth"/> says whether its data is complete.
/// </summary>
public enum ReplicaHealth
{
    /// <summary>The worker is serving, and its last heartbeat reported the replica as running.</summary>
    Live,

    /// <summary>The replica is running, but a move has only just added it.</summary>
    CatchingUp,

    /// <summary>The replica is running, but does not answer calls.</summary>
    Hung,

    /// <summary>
    /// The worker's heartbeats do not report the replica as running. The replica becomes dead after the down timeout.
    /// </summary>
    Stopped,

    /// <summary>The worker is silent or restarting. The replica becomes dead when the worker is down.</summary>
    Silent,

    /// <summary>The worker is down or retired, or the replica has been stopped for too long.</summary>
    Dead,
}
