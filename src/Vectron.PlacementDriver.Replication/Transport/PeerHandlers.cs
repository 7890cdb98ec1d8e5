using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// The handlers for calls from peers. A call fails with UNAVAILABLE until its handler is set. Callers are verified
/// before a handler runs.
/// </summary>
internal sealed class PeerHandlers
{
    /// <summary>Handles the ReadIndex call.</summary>
    public Func<TermWitness, ServerCallContext, Task<ReadIndexResponse>>? ReadIndex { get; set; }

    /// <summary>Handles the CompareState call.</summary>
    public Func<CompareStateRequest, ServerCallContext, Task<CompareStateResponse>>? CompareState { get; set; }

    /// <summary>Handles the AskCallers call.</summary>
    public Func<AskCallersRequest, AskCallersResponse>? AskCallers { get; set; }

    /// <summary>Handles the Propose call.</summary>
    public Func<ProposeRequest, ServerCallContext, Task<ProposeResponse>>? Propose { get; set; }

    /// <summary>Handles the ChangeMembers call.</summary>
    public Func<ChangeMembersRequest, CancellationToken, Task<ChangeMembersResponse>>? ChangeMembers { get; set; }

    /// <summary>Handles the Describe call.</summary>
    public Func<DescribeResponse>? Describe { get; set; }
}
