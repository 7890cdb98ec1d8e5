using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Converts the outcome of an append or a snapshot between DotNext's type and the wire format.</summary>
internal static class WireOutcome
{
    /// <summary>Converts from the wire format.</summary>
    /// <exception cref="RpcException">The peer sent an outcome that no version of the protocol defines.</exception>
    public static HeartbeatResult FromWire(AppendOutcome outcome) => outcome switch
    {
        AppendOutcome.Rejected => HeartbeatResult.Rejected,
        AppendOutcome.Replicated => HeartbeatResult.Replicated,
        AppendOutcome.ReplicatedWithLeaderTerm => HeartbeatResult.ReplicatedWithLeaderTerm,
        AppendOutcome.UnsupportedVersion => HeartbeatResult.UnsupportedVersion,
        _ => throw new RpcException(new Status(StatusCode.Internal, $"the peer answered with the unknown outcome code {(int)outcome}")),
    };

    /// <summary>Converts to the wire format.</summary>
    public static AppendOutcome ToWire(HeartbeatResult result) => result switch
    {
        HeartbeatResult.Replicated => AppendOutcome.Replicated,
        HeartbeatResult.ReplicatedWithLeaderTerm => AppendOutcome.ReplicatedWithLeaderTerm,
        HeartbeatResult.UnsupportedVersion => AppendOutcome.UnsupportedVersion,
        _ => AppendOutcome.Rejected,
    };
}
