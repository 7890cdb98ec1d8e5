using System.Collections.Immutable;
using System.Security.Cryptography;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Scheduling;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls that inspect and control moves, pause scheduling or freeze the cluster.</summary>
internal sealed class OperationsService(ReplicationCalls calls, StateArchive archive, HealthReportCache health)
    : Protocol.Admin.V1.OperationsService.OperationsServiceBase
{
    /// <inheritdoc/>
    public override async Task<ExplainShardResponse> ExplainShard(ExplainShardRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var workerId = request.WorkerId.Length == 0 ? 0 : validator.ParseWorkerId(request.WorkerId);
        validator.RequireNonNegative("revision", request.Revision);
        validator.EnsureValid();
        var current = await calls.ReadAsync(context);
        var snapshot = request.Revision == 0 ? current : GetArchivedState(current, request.Revision);
        var shard = GetShard(snapshot, request.ShardId);
        var worker = workerId == 0 ? null : GetWorker(snapshot, workerId);
        return await calls.ForecastAsync(snapshot, request, context, token => OperationsResponses.Of(ShardExplainer.Explain(snapshot, shard, worker, token)));
    }

    /// <inheritdoc/>
    public override async Task<PlanMovesResponse> PlanMoves(PlanMovesRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var drainingIds = request.DrainingWorkerIds.Select(validator.ParseWorkerId).ToImmutableSortedSet();
        var downIds = request.DownWorkerIds.Select(validator.ParseWorkerId).ToImmutableSortedSet();
        validator.EnsureValid();
        var snapshot = await calls.ReadAsync(context);
        EnsureWorkersExist(snapshot, drainingIds.Union(downIds));
        return await calls.ForecastAsync(snapshot, request, context, token =>
        {
            var hypotheticalState = drainingIds.IsEmpty && downIds.IsEmpty ? null : MovePlan.CreateHypotheticalState(snapshot, drainingIds, downIds);
            var isFullPlan = request.Whole || hypotheticalState is not null;
            var plan = isFullPlan ? MovePlan.CreateForAllMoves(hypotheticalState ?? snapshot, token) : MovePlan.CreateForNextMoves(snapshot, token);
            return OperationsResponses.Of(plan, snapshot, hypotheticalState, canApply: !isFullPlan);
        });
    }

    /// <inheritdoc/>
    public override async Task<ApplyPlanResponse> ApplyPlan(ApplyPlanRequest request, ServerCallContext context)
    {
        if (request.Hash.Length != SHA256.HashSizeInBytes * 2 || !request.Hash.All(char.IsAsciiHexDigitLower))
        {
            throw RpcStatus.InvalidArgument("hash must be the 64 lower-case hexadecimal digits that a plan shows");
        }

        var snapshot = await calls.ReadAsync(context);

        // The plan does not depend on the request, so all ApplyPlan calls share it under one key, typeof(MovePlan).
        var plan = await calls.ForecastAsync(snapshot, typeof(MovePlan), context, token => MovePlan.CreateForNextMoves(snapshot, token));
        if (plan.Hash != request.Hash)
        {
            throw RpcStatus.Rejected(CommandOutcome.Rejected(
                RejectionReason.Outdated,
                $"the state has changed: the plan at revision {plan.Revision} {DescribeChangedPlan(plan.Moves.Length)}"));
        }

        if (plan.Moves.IsEmpty)
        {
            return new ApplyPlanResponse();
        }

        // A shard may still change after the hash check above. Each move therefore includes the shard epoch that it was
        // planned for, and is skipped if that epoch has changed.
        var committed = await calls.ExecuteCommandAsync(new StartMoves(plan.Moves), request, context);

        // For this command, Outcome.Id is the number of moves that were started.
        return new ApplyPlanResponse { Begun = (int)committed.Outcome.Id };
    }

    /// <inheritdoc/>
    public override async Task<MoveReplicaResponse> MoveReplica(MoveReplicaRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var command = validator.EnsureValid(new MoveReplica(request.ShardId, validator.ParseWorkerId(request.SourceWorkerId), validator.ParseWorkerId(request.TargetWorkerId)));
        var state = (await calls.ExecuteCommandAsync(command, request, context)).Snapshot;
        var warning = state.FindShard(request.ShardId) is { } shard ? SpareWorkerWarnings.DescribeShard(state, shard) : null;
        return new MoveReplicaResponse { Warning = warning is null ? "" : char.ToUpperInvariant(warning[0]) + warning[1..] };
    }

    /// <inheritdoc/>
    public override async Task<CancelMoveResponse> CancelMove(CancelMoveRequest request, ServerCallContext context)
    {
        // For this command, Outcome.Id is the move's target if that worker has already joined the shard, or else 0.
        var joinedWorkerId = (await calls.ExecuteCommandAsync(new CancelMove(request.ShardId), request, context)).Outcome.Id;
        return new CancelMoveResponse
        {
            Warning = joinedWorkerId == 0 ? "" : $"Worker {joinedWorkerId} has already joined shard {request.ShardId}. Once removed, it can never hold that shard again",
        };
    }

    /// <inheritdoc/>
    public override async Task<CanStopResponse> CanStop(CanStopRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var requestedIds = request.WorkerIds.Select(validator.ParseWorkerId).ToImmutableSortedSet();
        validator.EnsureValid();
        var snapshot = await calls.ReadAsync(context);
        EnsureWorkersExist(snapshot, requestedIds);
        var workerIdsInZone = request.Zone.Length == 0
            ? []
            : snapshot.Workers.Values.Where(worker => worker.Location.Zone == request.Zone).Select(worker => worker.Id).ToImmutableSortedSet();
        if (request.Zone.Length > 0 && workerIdsInZone.IsEmpty)
        {
            throw RpcStatus.NotFound($"no worker is in zone '{request.Zone}'");
        }

        var allWorkerIds = requestedIds.Union(workerIdsInZone);
        if (allWorkerIds.IsEmpty)
        {
            throw RpcStatus.InvalidArgument("worker_ids or zone is required");
        }

        return await calls.ForecastAsync(snapshot, request, context, token =>
            OperationsResponses.Of(StopForecaster.Forecast(snapshot, allWorkerIds, token), snapshot.Revision));
    }

    /// <inheritdoc/>
    public override async Task<GetProgressResponse> GetProgress(GetProgressRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        return await calls.ForecastAsync(snapshot, request, context, token => OperationsResponses.Of(MoveProgress.Of(snapshot, token), snapshot));
    }

    /// <inheritdoc/>
    public override async Task<GetHistoryResponse> GetHistory(GetHistoryRequest request, ServerCallContext context)
    {
        var filter = HistoryFilter.Of(request);
        var snapshot = await calls.ReadAsync(context);
        return filter.Apply(snapshot.History);
    }

    /// <inheritdoc/>
    public override async Task<PauseSchedulingResponse> PauseScheduling(
        PauseSchedulingRequest request, ServerCallContext context)
    {
        var command = new RequestValidator().EnsureValid(new PauseScheduling(ParseSchedulingKind(request.Kind), request.Reason));
        await calls.ExecuteCommandAsync(command, request, context);
        return new PauseSchedulingResponse();
    }

    /// <inheritdoc/>
    public override async Task<ResumeSchedulingResponse> ResumeScheduling(
        ResumeSchedulingRequest request, ServerCallContext context)
    {
        var command = new RequestValidator().EnsureValid(new ResumeScheduling(ParseSchedulingKind(request.Kind)));
        await calls.ExecuteCommandAsync(command, request, context);
        return new ResumeSchedulingResponse();
    }

    /// <inheritdoc/>
    public override async Task<GetSchedulingResponse> GetScheduling(GetSchedulingRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        return OperationsResponses.DescribeScheduling(snapshot, health.GetOrCreate(snapshot).Report);
    }

    /// <inheritdoc/>
    public override async Task<DeclareRestoreResponse> DeclareRestore(DeclareRestoreRequest request, ServerCallContext context)
    {
        // The operator declares that the driver was restored to an older state, which freezes the cluster.
        var command = new RequestValidator().EnsureValid(new DeclareRestore(request.Reason));
        await calls.ExecuteCommandAsync(command, request, context);
        return new DeclareRestoreResponse();
    }

    /// <inheritdoc/>
    public override async Task<LeaveFreezeResponse> LeaveFreeze(LeaveFreezeRequest request, ServerCallContext context)
    {
        await calls.ExecuteCommandAsync(new LeaveFreeze(request.Force), request, context);
        return new LeaveFreezeResponse();
    }

    private PlacementSnapshot GetArchivedState(PlacementSnapshot current, long revision) =>
        archive.Find(current, revision) ?? throw new RpcException(new Status(
            StatusCode.OutOfRange,
            $"this node does not have revision {revision}: "
            + $"it has revisions from {archive.GetOldestRevision(current)} to {current.Revision}"));

    private static Shard GetShard(PlacementSnapshot snapshot, ulong shardId)
    {
        if (snapshot.FindShard(shardId) is { } shard)
        {
            return shard;
        }

        var hasExisted = shardId > 0 && shardId < snapshot.NextShardId;
        if (hasExisted)
        {
            throw RpcStatus.NotFound($"shard {shardId} is gone: "
                + "it was split, merged, or deleted with its collection, and its workers have dropped it");
        }

        throw RpcStatus.NotFound($"shard {shardId} not found");
    }

    private static Worker GetWorker(PlacementSnapshot snapshot, ulong workerId) =>
        snapshot.FindWorker(workerId) ?? throw RpcStatus.NotFound(WorkerRule.NotFound(workerId));

    private static string DescribeChangedPlan(int moveCount) => moveCount switch
    {
        0 => "has no moves",
        1 => "is different and has 1 move; plan again and review the new plan",
        _ => $"is different and has {moveCount} moves; plan again and review the new plan",
    };

    private static SchedulingKind ParseSchedulingKind(string name) => SchedulingKindName.Find(name)
        ?? throw RpcStatus.InvalidArgument($"kind '{name}' must be one of {string.Join(", ", SchedulingKindName.All)}");

    private static void EnsureWorkersExist(PlacementSnapshot snapshot, IEnumerable<ulong> workerIds)
    {
        foreach (var id in workerIds)
        {
            if (!snapshot.Workers.ContainsKey(id))
            {
                throw RpcStatus.NotFound(WorkerRule.NotFound(id));
            }
        }
    }
}
