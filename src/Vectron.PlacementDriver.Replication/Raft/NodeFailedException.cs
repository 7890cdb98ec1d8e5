namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// The node's log or state machine has failed or is closed, so the operation can never complete. The process must exit.
/// </summary>
internal sealed class NodeFailedException(Exception cause) : InvalidOperationException("the node has failed or stopped", cause);
