namespace Vectron.PlacementDriver.Replication;

/// <summary>An entry of <c>-initial-members</c>.</summary>
/// <param name="NodeId">The node's id, at least 1.</param>
/// <param name="Address">Where its peers reach it.</param>
public sealed record InitialMember(ulong NodeId, PeerAddress Address)
{
    /// <inheritdoc />
    public override string ToString() => $"{NodeId}:{Address}";
}
