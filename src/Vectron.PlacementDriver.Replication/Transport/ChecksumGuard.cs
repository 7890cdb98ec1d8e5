using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Refuses a peer's message that does not match its <see cref="PeerChecksum"/>, and logs the peer.</summary>
internal sealed class ChecksumGuard(ILogger logger)
{
    /// <summary>Checks a request or a response. Call this before any use of the message.</summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION for a forwarded request, and otherwise DATA_LOSS.</exception>
    public void RequireIntact(IMessage message, ulong senderId)
    {
        if (!PeerChecksum.IsDamaged(message))
        {
            return;
        }

        var kind = message.GetType().Name;
        TransportLog.MessageDamaged(logger, senderId, kind);

        // Only FAILED_PRECONDITION tells a follower that nothing has changed, so that the request may be sent again.
        var isForwarded = message is ProposeRequest or ChangeMembersRequest;
        var code = isForwarded ? StatusCode.FailedPrecondition : StatusCode.DataLoss;
        throw new RpcException(new Status(code, $"the {kind} from node {senderId} does not match its checksum"));
    }
}
