using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>
/// Diagnostic calls for operators, and calls that control moves, pause scheduling or freeze the cluster.
/// </content>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>
    /// Explains a shard's placement: why its workers were chosen, why others were not, and what the shard is waiting
    /// for.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ExplainShardResponse>> ExplainShardAsync(
        ExplainShardRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.ExplainShard),
            CallKind.Read,
            static (node, message, options) => node.Operations.ExplainShardAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Lists the moves that the driver would make, without starting them.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<PlanMovesResponse>> PlanMovesAsync(
        PlanMovesRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.PlanMoves),
            CallKind.Read,
            static (node, message, options) => node.Operations.PlanMovesAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Starts the moves of a plan returned by <see cref="PlanMovesAsync"/>. The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ApplyPlanResponse>> ApplyPlanAsync(
        ApplyPlanRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.ApplyPlan),
            CallKind.Write,
            static (node, message, options) => node.Operations.ApplyPlanAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Shows what a change would do without making it. If the change would fail, this call fails the same way. Dry runs
    /// of membership changes run on the leader.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DryRunResponse>> DryRunAsync(
        DryRunRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(DryRunService.DryRunServiceClient.DryRun),
            CallKind.Read,
            static (node, message, options) => node.DryRuns.DryRunAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Checks whether the given workers can be stopped safely now.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<CanStopResponse>> CanStopAsync(
        CanStopRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.CanStop),
            CallKind.Read,
            static (node, message, options) => node.Operations.CanStopAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns how much is left until a goal holds, or else the progress of all moves.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetProgressResponse>> GetProgressAsync(
        GetProgressRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.GetProgress),
            CallKind.Read,
            static (node, message, options) => node.Operations.GetProgressAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns recent events and their reasons, newest last.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetHistoryResponse>> GetHistoryAsync(
        GetHistoryRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.GetHistory),
            CallKind.Read,
            static (node, message, options) => node.Operations.GetHistoryAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Pauses a kind of scheduling. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<PauseSchedulingResponse>> PauseSchedulingAsync(
        PauseSchedulingRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.PauseScheduling),
            CallKind.Write,
            static (node, message, options) => node.Operations.PauseSchedulingAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Resumes paused scheduling. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ResumeSchedulingResponse>> ResumeSchedulingAsync(
        ResumeSchedulingRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.ResumeScheduling),
            CallKind.Write,
            static (node, message, options) => node.Operations.ResumeSchedulingAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns which kinds of scheduling are paused, and whether the cluster is frozen.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<GetSchedulingResponse>> GetSchedulingAsync(
        GetSchedulingRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.GetScheduling),
            CallKind.Read,
            static (node, message, options) => node.Operations.GetSchedulingAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Declares that the driver was restored from a backup. This freezes the cluster. The call carries an idempotency
    /// key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DeclareRestoreResponse>> DeclareRestoreAsync(
        DeclareRestoreRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.DeclareRestore),
            CallKind.Write,
            static (node, message, options) => node.Operations.DeclareRestoreAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Unfreezes the cluster. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<LeaveFreezeResponse>> LeaveFreezeAsync(
        LeaveFreezeRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.LeaveFreeze),
            CallKind.Write,
            static (node, message, options) => node.Operations.LeaveFreezeAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Moves one replica to another worker. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<MoveReplicaResponse>> MoveReplicaAsync(
        MoveReplicaRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.MoveReplica),
            CallKind.Write,
            static (node, message, options) => node.Operations.MoveReplicaAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Cancels a shard's current move. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<CancelMoveResponse>> CancelMoveAsync(
        CancelMoveRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(OperationsService.OperationsServiceClient.CancelMove),
            CallKind.Write,
            static (node, message, options) => node.Operations.CancelMoveAsync(message, options),
            request,
            call,
            cancellationToken);
}
