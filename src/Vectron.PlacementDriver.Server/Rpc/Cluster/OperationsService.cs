using System.Collections.Immutable;
using System.Security.Cryptography;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Scheduling;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Answers operators' questions, and lets them pause or freeze the driver's work.</summary>
internal sealed class OperationsService(ReplicationCalls calls, StateArchive archive, HealthReports health)
    : Protocol.Admin.V1.OperationsService.OperationsServiceBase
{
    /// <inheritdoc/>
    public override async Task<ExplainShardResponse> ExplainShard(ExplainShardRequest request, ServerCallContext context)
    {
        var check = new RequestCheck();
        var workerId = request.WorkerId.Length == 0 ? 0 : check.WorkerId(request.WorkerId);
        check.NotNegative("revision", request.Revision);
        check.Pass();
        var current = await calls.ReadAsync(context);
        var snapshot = request.Revision == 0 ? current : archive.Find(current, request.Revision)
            ?? throw new RpcException(new Status(
                StatusCode.OutOfRange,
                $"this node does not have revision {request.Revision}: it has revisions from {archive.Oldest(current)} to {current.Revision}"));
        var shard = snapshot.FindShard(request.ShardId) ?? throw RpcStatus.NotFound(
            request.ShardId < snapshot.NextShardId && request.ShardId > 0
                ? $"shard {request.ShardId} is gone: its collection was deleted, or it was split or merged, and its workers have dropped it"
                : $"shard {request.ShardId} not found");
        var worker = workerId == 0 ? null : snapshot.FindWorker(workerId) ?? throw RpcStatus.NotFound(WorkerRule.NotFound(workerId));
        return OperationsAnswers.Of(Explainer.Explain(snapshot, shard, worker));
    }

    /// <inheritdoc/>
    public override async Task<PlanMovesResponse> PlanMoves(PlanMovesRequest request, ServerCallContext context)
    {
        var check = new RequestCheck();
        var draining = request.DrainingWorkerIds.Select(check.WorkerId).ToImmutableSortedSet();
        var down = request.DownWorkerIds.Select(check.WorkerId).ToImmutableSortedSet();
        check.Pass();
        var snapshot = await calls.ReadAsync(context);
        EnsureWorkersExist(snapshot, draining.Union(down));
        var hypotheticalState = draining.IsEmpty && down.IsEmpty ? null : MovePlan.Suppose(snapshot, draining, down);
        var whole = request.Whole || hypotheticalState is not null;
        var plan = whole ? MovePlan.Whole(hypotheticalState ?? snapshot) : MovePlan.Next(snapshot);
        return OperationsAnswers.Of(plan, snapshot, hypotheticalState, canApply: !whole);
    }

    /// <inheritdoc/>
    public override async Task<ApplyPlanResponse> ApplyPlan(ApplyPlanRequest request, ServerCallContext context)
    {
        if (request.Hash.Length != SHA256.HashSizeInBytes * 2 || !request.Hash.All(char.IsAsciiHexDigitLower))
        {
            throw RpcStatus.InvalidArgument("hash must be the 64 lower-case hexadecimal digits that a plan shows");
        }

        var snapshot = await calls.ReadAsync(context);
        var plan = MovePlan.Next(snapshot);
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

        // Every move includes the shard epoch that it was planned for, so a move is also rejected if its shard has
        // changed in the meantime.
        var committed = await calls.ExecuteCommandAsync(new StartMoves(plan.Moves), request, context);
        return new ApplyPlanResponse { Begun = (int)committed.Outcome.Id };
    }

    /// <inheritdoc/>
    public override async Task<MoveReplicaResponse> MoveReplica(MoveReplicaRequest request, ServerCallContext context)
    {
        var check = new RequestCheck();
        var command = check.Pass(new MoveReplica(request.ShardId, check.WorkerId(request.SourceWorkerId), check.WorkerId(request.TargetWorkerId)));
        var state = (await calls.ExecuteCommandAsync(command, request, context)).Snapshot;
        var warning = state.FindShard(request.ShardId) is { } shard ? SpareSentences.Of(state, shard) : null;
        return new MoveReplicaResponse { Warning = warning is null ? "" : char.ToUpperInvariant(warning[0]) + warning[1..] };
    }

    /// <inheritdoc/>
    public override async Task<CancelMoveResponse> CancelMove(CancelMoveRequest request, ServerCallContext context)
    {
        var joinedWorkerId = (await calls.ExecuteCommandAsync(new CancelMove(request.ShardId), request, context)).Outcome.Id;
        return new CancelMoveResponse
        {
            Warning = joinedWorkerId == 0 ? "" : $"Worker {joinedWorkerId} has already joined shard {request.ShardId}. Once removed, it can never hold that shard again",
        };
    }

    /// <inheritdoc/>
    public override async Task<CanStopResponse> CanStop(CanStopRequest request, ServerCallContext context)
    {
        var check = new RequestCheck();
        var requestedIds = request.WorkerIds.Select(check.WorkerId).ToImmutableSortedSet();
        check.Pass();
        var snapshot = await calls.ReadAsync(context);
        EnsureWorkersExist(snapshot, requestedIds);
        var inZone = request.Zone.Length == 0
            ? []
            : snapshot.Workers.Values.Where(worker => worker.Location.Zone == request.Zone).Select(worker => worker.Id).ToImmutableSortedSet();
        if (request.Zone.Length > 0 && inZone.IsEmpty)
        {
            throw RpcStatus.NotFound($"no worker is in zone '{request.Zone}'");
        }

        var workers = requestedIds.Union(inZone);
        return workers.IsEmpty
            ? throw RpcStatus.InvalidArgument("worker_ids or zone is required")
            : OperationsAnswers.Of(StopCheck.Of(snapshot, workers), snapshot.Revision);
    }

    /// <inheritdoc/>
    public override async Task<GetProgressResponse> GetProgress(GetProgressRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        return OperationsAnswers.Of(MoveProgress.Of(snapshot), snapshot);
    }

    /// <inheritdoc/>
    public override async Task<GetHistoryResponse> GetHistory(GetHistoryRequest request, ServerCallContext context)
    {
        var filter = HistoryFilter.Of(request);
        var snapshot = await calls.ReadAsync(context);
        return filter.Select(snapshot.History);
    }

    /// <inheritdoc/>
    public override async Task<PauseSchedulingResponse> PauseScheduling(
        PauseSchedulingRequest request, ServerCallContext context)
    {
        var command = new RequestCheck().Pass(new PauseScheduling(KindOf(request.Kind), request.Reason));
        await calls.ExecuteCommandAsync(command, request, context);
        return new PauseSchedulingResponse();
    }

    /// <inheritdoc/>
    public override async Task<ResumeSchedulingResponse> ResumeScheduling(
        ResumeSchedulingRequest request, ServerCallContext context)
    {
        var command = new RequestCheck().Pass(new ResumeScheduling(KindOf(request.Kind)));
        await calls.ExecuteCommandAsync(command, request, context);
        return new ResumeSchedulingResponse();
    }

    /// <inheritdoc/>
    public override async Task<GetSchedulingResponse> GetScheduling(GetSchedulingRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        return OperationsAnswers.OfScheduling(snapshot, health.Of(snapshot).Report);
    }

    /// <inheritdoc/>
    public override async Task<DeclareRestoreResponse> DeclareRestore(DeclareRestoreRequest request, ServerCallContext context)
    {
        var command = new RequestCheck().Pass(new DeclareRestore(request.Reason));
        await calls.ExecuteCommandAsync(command, request, context);
        return new DeclareRestoreResponse();
    }

    /// <inheritdoc/>
    public override async Task<LeaveFreezeResponse> LeaveFreeze(LeaveFreezeRequest request, ServerCallContext context)
    {
        await calls.ExecuteCommandAsync(new LeaveFreeze(request.Force), request, context);
        return new LeaveFreezeResponse();
    }

    private static string DescribeChangedPlan(int moves) => moves switch
    {
        0 => "has no moves",
        1 => "has a different move; plan again and review it",
        _ => $"has {moves} other moves; plan again and review them",
    };

    private static SchedulingKind KindOf(string name) => SchedulingName.Find(name)
        ?? throw RpcStatus.InvalidArgument($"kind '{name}' must be one of {string.Join(", ", SchedulingName.All)}");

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
