using System.Buffers;
using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;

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
        heartbeats.RecordDelay(request.HeartbeatDelayMs);
        var heartbeatAnswers = await heartbeats.AnswerBatchAsync(proposals, cancellationToken);
        if (heartbeatAnswers is null)
        {
            // This node could not confirm its leadership.
            throw CreateError(SendResult.NotAppended);
        }

        // There is one outcome for each proposal. It is null if the proposal must go through the log.
        var (outcomes, index) = heartbeatAnswers.Value;
        var writes = proposals.Where((_, i) => outcomes[i] is null).ToImmutableArray();
        if (!writes.IsEmpty)
        {
            var (result, applied) = await committer.CommitAsync(writes, cancellationToken);
            if (applied is null)
            {
                throw CreateError(result);
            }

            index = applied.Index;
            FillMissingOutcomes(outcomes, applied.Outcomes);
        }

        var encoded = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteOutcomes([.. outcomes.Cast<CommandOutcome>()], committer.FeatureLevel, encoded);
        return new ProposeResponse { Index = index, Outcomes = UnsafeByteOperations.UnsafeWrap(encoded.WrittenMemory) };
    }

    private static ImmutableArray<Proposal> DecodeProposals(ReadOnlyMemory<byte> proposals)
    {
        try
        {
            var decoded = CommandBatchCodec.ReadProposals(new ReadOnlySequence<byte>(proposals));
            if (decoded.IsEmpty)
            {
                throw new RpcException(new Status(StatusCode.InvalidArgument, "proposals: must not be empty"));
            }

            return decoded;
        }
        catch (UnreadableStateException exception)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, $"proposals: {exception.Message}"));
        }
    }

    private static RpcException CreateError(SendResult result)
    {
        var status = result == SendResult.NotAppended
            ? new Status(StatusCode.FailedPrecondition, "this node is not the leader; nothing was appended")
            : new Status(StatusCode.Unknown, "leadership was lost; the outcome is unknown");
        return new RpcException(status);
    }

    private static void FillMissingOutcomes(CommandOutcome?[] outcomes, ImmutableArray<CommandOutcome> writeOutcomes)
    {
        var nextWrite = 0;
        for (var i = 0; i < outcomes.Length; i++)
        {
            if (outcomes[i] is null)
            {
                outcomes[i] = writeOutcomes[nextWrite];
                nextWrite++;
            }
        }
    }
}
