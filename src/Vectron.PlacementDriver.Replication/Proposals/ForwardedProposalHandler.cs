using System.Buffers;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Heartbeats;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Handles a follower's batch on the leader. The batch is either appended here or refused. It is never forwarded again,
/// because two nodes that each believe the other is the leader would pass it back and forth.
/// </summary>
internal sealed class ForwardedProposalHandler(BatchCommitter committer, SteadyHeartbeatHandler heartbeats)
{
    /// <summary>
    /// Answers the worker heartbeats in the batch that need no log entry, and commits the other proposals.
    /// </summary>
    /// <exception cref="RpcException">
    /// FAILED_PRECONDITION: this node is not the leader and appended nothing. UNKNOWN: this node lost leadership during
    /// the call. INVALID_ARGUMENT: the request does not contain proposals.
    /// </exception>
    public async Task<ProposeResponse> HandleAsync(ProposeRequest request, CancellationToken cancellationToken)
    {
        var proposals = DecodeProposals(request.Proposals.Memory);
        var (outcomes, index) = await heartbeats.AnswerBatchAsync(proposals, cancellationToken) ?? throw CreateError(SendResult.NotAppended);

        // The proposals that have no outcome yet must go through the log.
        var writes = proposals.Where((_, i) => outcomes[i] is null).ToImmutableArray();
        if (!writes.IsEmpty)
        {
            var (result, applied) = await committer.CommitAsync(writes, cancellationToken);
            if (applied is null)
            {
                throw CreateError(result);
            }

            index = applied.Index;
            var nextWrite = 0;
            for (var i = 0; i < outcomes.Length; i++)
            {
                if (outcomes[i] is null)
                {
                    outcomes[i] = applied.Outcomes[nextWrite];
                    nextWrite++;
                }
            }
        }

        var encoded = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteOutcomes([.. outcomes.Cast<CommandOutcome>()], committer.FeatureLevel, encoded);
        return new ProposeResponse { Index = index, Outcomes = UnsafeByteOperations.UnsafeWrap(encoded.WrittenMemory) };
    }

    private static RpcException CreateError(SendResult result) => new(result == SendResult.NotAppended
        ? new Status(StatusCode.FailedPrecondition, "this node is not the leader; nothing was appended")
        : new Status(StatusCode.Unknown, "leadership was lost; the outcome is unknown"));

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
