using System.Buffers;
using System.Collections.Immutable;
using DotNext.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>Forwards a follower's batch to the leader, and waits until this node has applied it.</summary>
internal sealed class ProposalForwarder(
    IConsensus node, LeaderMonitor leaderMonitor, Func<int> getFeatureLevel, Func<long> getHeartbeatDelayMs)
{
    /// <summary>
    /// How long to wait for the leader's response. If the leader has no quorum, the call fails long before this
    /// timeout.
    /// </summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Sends the batch to the known leader, without retrying.</summary>
    public async Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> ForwardAsync(
        ImmutableArray<Proposal> proposals, CancellationToken cancellationToken)
    {
        if (node.LeaderClient is not { } leader)
        {
            return (SendResult.NotAppended, null);
        }

        var request = new ProposeRequest { Proposals = Encode(proposals), HeartbeatDelayMs = getHeartbeatDelayMs() };
        try
        {
            // Stop waiting when the leader changes, because the old leader may hang.
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leaderMonitor.LeaderChangedToken);
            var response = await leader.ProposeAsync(request, CallTimeout, linked.Token);
            var outcomes = CommandBatchCodec.ReadOutcomes(new ReadOnlySequence<byte>(response.Outcomes.Memory));
            await node.WaitForApplyAsync(response.Index, cancellationToken).AsTask().WaitAsync(leaderMonitor.StoppedToken);
            return (SendResult.Applied, new PendingBatch.AppliedBatch(response.Index, outcomes));
        }
        catch (RpcException exception) when (IsSafeToRetry(exception))
        {
            return (SendResult.NotAppended, null);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException or NodeFailedException)
        {
            // The leader may have appended the batch, but this node has not seen it applied.
            return (SendResult.Unknown, null);
        }
    }

    private ByteString Encode(ImmutableArray<Proposal> proposals)
    {
        using var buffer = new PoolingArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals(proposals, getFeatureLevel(), buffer);
        return ByteString.CopyFrom(buffer.WrittenMemory.Span);
    }

    /// <summary>Returns true if the leader refused the batch or if the call never left this node.</summary>
    /// <remarks>A status has no checksum. Every refusal gives a reason, which a damaged OK would lack.</remarks>
    private static bool IsSafeToRetry(RpcException exception) =>
        exception.Status is { StatusCode: StatusCode.FailedPrecondition, Detail.Length: > 0 }
        || PeerCallFailure.IsUnsent(exception);
}
