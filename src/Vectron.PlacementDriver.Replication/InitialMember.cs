namespace Vectron.PlacementDriver.Replication;

/// <summary>An entry of the <c>-initial-members</c> option.</summary>
/// <param name="NodeId">The node's id, at least 1.</param>
/// <param name="Address">The address at which other nodes reach this node.</param>
public sealed record InitialMember(ulong NodeId, PeerAddress Address)
{
    /// <inheritdoc />
    public override string ToString() => $"{NodeId}:{Address}";
}
