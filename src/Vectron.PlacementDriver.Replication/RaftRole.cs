namespace Vectron.PlacementDriver.Replication;

/// <summary>A node's role in the cluster.</summary>
public enum RaftRole
{
    /// <summary>The node has not joined the cluster yet, has left it, or cannot serve at its feature level.</summary>
    Stopped,

    /// <summary>The node follows a leader, or is waiting for one.</summary>
    Follower,

    /// <summary>The node is trying to get elected.</summary>
    Candidate,

    /// <summary>The node is the leader and has committed an entry of its own term.</summary>
    Leader,
}
