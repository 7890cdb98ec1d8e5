using Grpc.Core;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override async Task<GetLeaderResponse> GetLeader(GetLeaderRequest request, ServerCallContext context)
    {
        // Read the state before looking up the leader. A successful read proves that the cluster has a leader and that
        // this node knows the leader's id.
        var snapshot = await reader.ReadAsync(context);
        var leaderId = replication.Status.LeaderNodeId;
        if (snapshot.Peers.TryGetValue(leaderId, out var peer))
        {
            return new GetLeaderResponse { LeaderAddress = peer.GrpcAddress };
        }

        var isLeaderKnown = leaderId != 0;
        if (isLeaderKnown)
        {
            throw RpcStatus.Unavailable($"node {leaderId} is the leader, but has not published its address yet");
        }

        throw RpcStatus.Unavailable("no leader is known at the moment");
    }

    /// <inheritdoc/>
    public override async Task<RebalanceResponse> Rebalance(RebalanceRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        if (snapshot.Freeze is { } freeze)
        {
            throw RpcStatus.Rejected(freeze.Reject(CodedMessage.FromText("nothing can be rebalanced")));
        }

        if (!snapshot.MaySchedule(SchedulingKind.Rebalance))
        {
            throw RpcStatus.FailedPrecondition("rebalancing is paused: resume it first");
        }

        var plan = await forecasts.ShareAsync(
            snapshot, question: request, context, token => PlanRebalance(snapshot, token));
        if (plan.Command is { } command)
        {
            _ = await proposer.ProposeAsync(command, request, context);
        }
        else
        {
            RpcMetadata.ReportChanged(context, hasChanged: false);
        }

        // Rebalancing counts as started even if the state machine refuses some moves, because those moves were valid
        // when they were planned.
        return new RebalanceResponse { Started = plan.HasMoves, Message = plan.Message };
    }

    private static RebalancePlan PlanRebalance(PlacementSnapshot snapshot, CancellationToken cancellationToken)
    {
        // Automatic balancing may hold back from a new worker for a while, in case it is meant to replace an old
        // worker. The command ends that wait, so there can be a command without moves.
        var command = MovePlanner.CreateRebalanceCommand(snapshot, cancellationToken);
        if (command is null || command.Moves.IsEmpty)
        {
            var whyNothingMoves = BalanceExplainer.Explain(snapshot);
            return new RebalancePlan(command, HasMoves: false, whyNothingMoves);
        }

        var warning = SpareWorkerWarnings.DescribeAfterMoves(snapshot, command.Moves) ?? "";
        return new RebalancePlan(command, HasMoves: true, warning);
    }

    // Command is null if there is nothing to propose.
    private sealed record RebalancePlan(StartMoves? Command, bool HasMoves, string Message);
}
