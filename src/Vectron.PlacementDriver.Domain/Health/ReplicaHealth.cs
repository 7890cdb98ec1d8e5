namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>Whether a replica takes part in its Raft group. <see cref="CopyHealth"/> says what it holds.</summary>
public enum ReplicaHealth
{
    /// <summary>Its worker serves and ran it at the last heartbeat.</summary>
    Live,

    /// <summary>It runs, but a move has only just added it.</summary>
    CatchingUp,

    /// <summary>It runs, but does not answer calls.</summary>
    Hung,

    /// <summary>Its worker sends heartbeats without it. It becomes dead after the down time.</summary>
    Stopped,

    /// <summary>Its worker is silent or restarting. It becomes dead when the worker is down.</summary>
    Silent,

    /// <summary>Its worker is down or retired, or it has been stopped for too long.</summary>
    Dead,
}
