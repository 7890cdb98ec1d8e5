namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// The node's log or state machine has failed or is closed, so the operation can never complete. The process must exit.
/// </summary>
internal sealed class NodeBrokenException(Exception cause) : InvalidOperationException("the node is broken or closed", cause);
