using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override async Task<GetLeaderResponse> GetLeader(GetLeaderRequest request, ServerCallContext context)
    {
        // Read the state before looking up the leader. A successful read proves that the cluster has a leader and that
        // this node knows the leader's id.
        var snapshot = await calls.ReadAsync(context);
        var leaderId = replication.Status.LeaderNodeId;
        if (snapshot.Peers.TryGetValue(leaderId, out var peer))
        {
            return new GetLeaderResponse { LeaderAddress = peer.GrpcAddress };
        }

        throw RpcStatus.Unavailable(leaderId == 0
            ? "no leader is known at the moment"
            : $"node {leaderId} is the leader, but has not published its address yet");
    }

    /// <inheritdoc/>
    public override async Task<RebalanceResponse> Rebalance(RebalanceRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        if (snapshot.Freeze is { } freeze)
        {
            throw RpcStatus.Rejected(freeze.Reject(CodedMessage.FromText("nothing can be rebalanced")));
        }

        if (!snapshot.MaySchedule(SchedulingKind.Rebalance))
        {
            throw RpcStatus.Rejected(CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition, "rebalancing is paused: resume it first"));
        }

        var (command, message) = await calls.ForecastAsync(snapshot, request, context, token =>
        {
            var planned = MovePlanner.CreateRebalanceCommand(snapshot, token);
            var explanation = planned is { Moves.IsEmpty: false }
                ? SpareWorkerWarnings.DescribeAfterMoves(snapshot, planned.Moves) ?? ""
                : BalanceExplainer.Explain(snapshot);
            return (planned, explanation);
        });
        if (command is not null)
        {
            _ = await calls.ProposeAsync(command, request, context);
        }

        // Rebalancing counts as started even if the state machine refuses some moves, because those moves were valid
        // when they were planned.
        return new RebalanceResponse { Started = command is { Moves.IsEmpty: false }, Message = message };
    }
}
