using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Peers;

/// <summary>
/// Registers the addresses of a placement driver node. Each node proposes this command at every start and when its
/// addresses change.
/// </summary>
public sealed record RegisterPeer(
    ulong NodeId, string GrpcAddress, string RaftAddress, string Incarnation, string Version) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        if (NodeId == 0)
        {
            return "node id 0 must be at least 1";
        }

        return AddressRule.Validate("node grpc_address", GrpcAddress)
            ?? AddressRule.Validate("node raft_address", RaftAddress)
            ?? TextRule.Validate("node incarnation", Incarnation)
            ?? TextRule.Validate("node version", Version);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var peer = new Peer(NodeId, GrpcAddress, RaftAddress, Incarnation, Version);
        if (draft.FindPeer(NodeId) != peer)
        {
            draft.Put(peer);
        }

        return CommandOutcome.Accepted(NodeId);
    }
}
