namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Records that this node's state differs from the majority's.</summary>
/// <param name="Index">The log entry after which the states were compared.</param>
/// <param name="Found">The SHA-256 of this node's state, 64 hex digits.</param>
/// <param name="Expected">The SHA-256 of the majority's state.</param>
internal sealed record StateMismatch(long Index, string Found, string Expected)
{
    /// <summary>Returns a message that tells the operator what happened and what to do.</summary>
    public string Describe() =>
        $"this node's state after log entry {Index} has the hash {Found}, but the majority has {Expected}: stop this node and keep a " +
        "copy of its data directory, which may hold writes that the others lack. Check that with 'vectron-placementdriver salvage' and " +
        "'diff'. Only then empty the directory and readmit the node";
}
