using System.Buffers;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Handles a follower's batch on the leader. The batch is either appended here or refused. It is never forwarded again,
/// because two nodes that each believe the other is the leader would pass it back and forth.
/// </summary>
internal sealed class ForwardedProposalHandler(BatchCommitter committer)
{
    /// <summary>Commits a follower's proposals.</summary>
    /// <exception cref="RpcException">
    /// FAILED_PRECONDITION: this node is not the leader and appended nothing. UNKNOWN: this node lost leadership during
    /// the call. INVALID_ARGUMENT: the request does not contain proposals.
    /// </exception>
    public async Task<ProposeResponse> HandleAsync(ProposeRequest request, CancellationToken cancellationToken)
    {
        var (result, applied) = await committer
            .CommitForPeerAsync(DecodeProposals(request.Proposals.Memory), cancellationToken);
        if (applied is null)
        {
            throw new RpcException(result == SendResult.NotAppended
                ? new Status(StatusCode.FailedPrecondition, "this node is not the leader; nothing was appended")
                : new Status(StatusCode.Unknown, "leadership was lost; the outcome is unknown"));
        }

        var outcomes = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteOutcomes(applied.Outcomes, committer.FeatureLevel, outcomes);
        return new ProposeResponse
        {
            Index = applied.Index,
            Outcomes = UnsafeByteOperations.UnsafeWrap(outcomes.WrittenMemory),
        };
    }

    private static ImmutableArray<Proposal> DecodeProposals(ReadOnlyMemory<byte> proposals)
    {
        try
        {
            var decoded = CommandBatchCodec.ReadProposals(new ReadOnlySequence<byte>(proposals));
            return decoded.IsEmpty
                ? throw new RpcException(new Status(StatusCode.InvalidArgument, "proposals: must not be empty"))
                : decoded;
        }
        catch (UnreadableStateException exception)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, $"proposals: {exception.Message}"));
        }
    }
}
