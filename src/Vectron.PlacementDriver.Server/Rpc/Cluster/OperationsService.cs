using System.Collections.Immutable;
using System.Security.Cryptography;
using Grpc.Core;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls that inspect and control moves, pause scheduling or freeze the cluster.</summary>
/// <remarks>
/// Answers that plan moves are expensive, so they go through <see cref="ForecastRunner"/>, which caches them. Its
/// <c>question</c> is the cache key: calls with equal questions about the same state share one answer.
/// </remarks>
internal sealed class OperationsService(
    StateReader reader, CommandProposer proposer, ForecastRunner forecasts, StateArchive archive,
    HealthReportCache health, IReplicationHost replication)
    : Protocol.Admin.V1.OperationsService.OperationsServiceBase
{
    /// <inheritdoc/>
    public override async Task<ExplainShardResponse> ExplainShard(ExplainShardRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseOptionalWorkerId(request.WorkerId);
        validator.RequireNonNegative("revision", request.Revision);
        validator.EnsureValid();
        var current = await reader.ReadAsync(context);
        var asksForCurrentState = request.Revision == 0;
        var snapshot = asksForCurrentState ? current : GetArchivedState(current, request.Revision);
        var shard = GetShard(snapshot, request.ShardId);
        var worker = workerId is null ? null : GetWorker(snapshot, workerId.Value);
        return await AnswerWithForecastAsync(snapshot, question: request, context, token =>
        {
            var explanation = ShardExplainer.Explain(snapshot, shard, worker, token);
            return OperationsResponses.Of(explanation, shard);
        });
    }

    /// <inheritdoc/>
    public override async Task<PlanMovesResponse> PlanMoves(PlanMovesRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var drainingIds = request.DrainingWorkerIds.Select(validator.ParseWorkerId).ToImmutableSortedSet();
        var downIds = request.DownWorkerIds.Select(validator.ParseWorkerId).ToImmutableSortedSet();
        validator.EnsureValid();
        var snapshot = await reader.ReadAsync(context);
        EnsureWorkersExist(snapshot, drainingIds.Union(downIds));
        return await AnswerWithForecastAsync(snapshot, question: request, context, token =>
        {
            var isHypothetical = drainingIds.Count > 0 || downIds.Count > 0;
            if (isHypothetical)
            {
                var hypotheticalState = MovePlan.CreateHypotheticalState(snapshot, drainingIds, downIds);
                var hypotheticalPlan = MovePlan.CreateForAllMoves(hypotheticalState, token);
                return OperationsResponses.Of(hypotheticalPlan, snapshot, hypotheticalState, canApply: false);
            }

            if (request.Whole)
            {
                var wholePlan = MovePlan.CreateForAllMoves(snapshot, token);
                return OperationsResponses.OfWholePlan(wholePlan, snapshot);
            }

            var nextMoves = MovePlan.CreateForNextMoves(snapshot, token);
            return OperationsResponses.Of(nextMoves, snapshot, hypotheticalState: null, canApply: true);
        });
    }

    /// <inheritdoc/>
    public override async Task<ApplyPlanResponse> ApplyPlan(ApplyPlanRequest request, ServerCallContext context)
    {
        const int HashDigits = SHA256.HashSizeInBytes * 2;
        var isValidHash = request.Hash.Length == HashDigits && request.Hash.All(char.IsAsciiHexDigitLower);
        if (!isValidHash)
        {
            throw RpcStatus.InvalidArgument("hash must be the 64 lower-case hexadecimal digits that a plan shows");
        }

        var snapshot = await reader.ReadAsync(context);

        // The plan does not depend on the request, so all ApplyPlan calls share it under one key, typeof(MovePlan).
        var plan = await forecasts.ShareAsync(
            snapshot, question: typeof(MovePlan), context, token => MovePlan.CreateForNextMoves(snapshot, token));
        if (plan.Hash != request.Hash)
        {
            throw RpcStatus.Rejected(CommandOutcome.Rejected(
                RejectionReason.Outdated,
                $"the state has changed: the plan at revision {plan.Revision} {DescribeChangedPlan(plan.Moves.Length)}"));
        }

        if (plan.Moves.IsEmpty)
        {
            RpcMetadata.ReportChanged(context, hasChanged: false);
            return new ApplyPlanResponse();
        }

        // A shard may still change after the hash check above. Each move therefore includes the shard epoch that it was
        // planned for, and is skipped if that epoch has changed.
        var committed = await proposer.ProposeOrThrowAsync(new StartMoves(plan.Moves), request, context);

        // For this command, Outcome.Id is the number of moves that were started.
        return new ApplyPlanResponse { Begun = (int)committed.Outcome.Id };
    }

    /// <inheritdoc/>
    public override async Task<MoveReplicaResponse> MoveReplica(MoveReplicaRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var sourceId = validator.ParseWorkerId(request.SourceWorkerId);
        var targetId = validator.ParseWorkerId(request.TargetWorkerId);
        var command = validator.EnsureValid(new MoveReplica(request.ShardId, sourceId, targetId));
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        var shard = committed.Snapshot.FindShard(request.ShardId);
        var warning = shard is null ? null : SpareWorkerWarnings.DescribeShard(committed.Snapshot, shard);
        if (warning is null)
        {
            return new MoveReplicaResponse();
        }

        var capitalizedWarning = char.ToUpperInvariant(warning[0]) + warning[1..];
        return new MoveReplicaResponse { Warning = capitalizedWarning };
    }

    /// <inheritdoc/>
    public override async Task<CancelMoveResponse> CancelMove(CancelMoveRequest request, ServerCallContext context)
    {
        var committed = await proposer.ProposeOrThrowAsync(new CancelMove(request.ShardId), request, context);

        // For this command, Outcome.Id is the move's target if that worker has already joined the shard, or else 0.
        var joinedWorkerId = committed.Outcome.Id;
        if (joinedWorkerId == 0)
        {
            return new CancelMoveResponse();
        }

        var fate = RollBackOutlook.Describe(committed.Snapshot, request.ShardId, joinedWorkerId);
        var warning = $"Worker {joinedWorkerId} has already joined shard {request.ShardId}. {fate}";
        return new CancelMoveResponse { Warning = warning };
    }

    /// <inheritdoc/>
    public override async Task<CanStopResponse> CanStop(CanStopRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var requestedIds = request.WorkerIds.Select(validator.ParseWorkerId).ToImmutableSortedSet();
        validator.EnsureValid();
        var snapshot = await reader.ReadAsync(context);
        EnsureWorkersExist(snapshot, requestedIds);
        var allWorkerIds = requestedIds;
        if (request.Zone.Length > 0)
        {
            allWorkerIds = requestedIds.Union(GetWorkerIdsInZone(snapshot, request.Zone));
        }

        if (allWorkerIds.IsEmpty)
        {
            throw RpcStatus.InvalidArgument("worker_ids or zone is required");
        }

        return await AnswerWithForecastAsync(snapshot, question: request, context, token =>
        {
            var forecast = StopForecaster.Forecast(snapshot, allWorkerIds, token);
            return OperationsResponses.Of(forecast, snapshot.Revision);
        });
    }

    /// <inheritdoc/>
    public override async Task<GetProgressResponse> GetProgress(GetProgressRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        return await AnswerWithForecastAsync(snapshot, question: request, context, token => request.Goal is { } goal
            ? GoalResponses.Of(goal, snapshot, token)
            : OperationsResponses.Of(MoveProgress.Of(snapshot, token), snapshot));
    }

    /// <inheritdoc/>
    public override async Task<GetHistoryResponse> GetHistory(GetHistoryRequest request, ServerCallContext context)
    {
        var filter = HistoryFilter.Of(request);
        var snapshot = await reader.ReadInTurnAsync(context);
        return filter.Apply(snapshot, replication.NowUnixMs);
    }

    /// <inheritdoc/>
    public override async Task<PauseSchedulingResponse> PauseScheduling(
        PauseSchedulingRequest request, ServerCallContext context)
    {
        var kind = ParseSchedulingKind(request.Kind);
        var command = new RequestValidator().EnsureValid(new PauseScheduling(kind, request.Reason));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new PauseSchedulingResponse();
    }

    /// <inheritdoc/>
    public override async Task<ResumeSchedulingResponse> ResumeScheduling(
        ResumeSchedulingRequest request, ServerCallContext context)
    {
        var kind = ParseSchedulingKind(request.Kind);
        var command = new RequestValidator().EnsureValid(new ResumeScheduling(kind));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new ResumeSchedulingResponse();
    }

    /// <inheritdoc/>
    public override async Task<GetSchedulingResponse> GetScheduling(GetSchedulingRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadInTurnAsync(context);
        var response = OperationsResponses.DescribeScheduling(snapshot);
        if (!request.SkipDoubtfulCopies)
        {
            response.DoubtfulCopies = OperationsResponses.DescribeDoubtfulCopies(health.GetOrCreate(snapshot).Report);
        }

        if (!request.SkipTooLongLists)
        {
            response.WorkersWithTooLongLists.AddRange(AssignmentListSize.FindUndeliverable(snapshot));
        }

        return response;
    }

    /// <inheritdoc/>
    public override async Task<DeclareRestoreResponse> DeclareRestore(DeclareRestoreRequest request, ServerCallContext context)
    {
        // The operator declares that the driver was restored to an older state, which freezes the cluster.
        var command = new RequestValidator().EnsureValid(new DeclareRestore(request.Reason));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new DeclareRestoreResponse();
    }

    /// <inheritdoc/>
    public override async Task<LeaveFreezeResponse> LeaveFreeze(LeaveFreezeRequest request, ServerCallContext context)
    {
        var command = new LeaveFreeze(request.Force) { AcceptsLoss = request.AcceptLoss ? true : null };
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new LeaveFreezeResponse();
    }

    // Even a shared answer must be encoded and sent for each caller, so the call takes a turn for that.
    private async Task<T> AnswerWithForecastAsync<T>(
        PlacementSnapshot state, object question, ServerCallContext call, Func<CancellationToken, T> compute)
        where T : notnull
    {
        var answer = await forecasts.ShareAsync(state, question, call, compute);
        await reader.TakeTurnAsync(call);
        return answer;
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

        var hasExisted = shardId >= (snapshot.FirstShardId ?? 1) && shardId < snapshot.NextShardId
            && !IdRange.Contains(snapshot.SkippedShardIds, shardId);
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

    private static ImmutableSortedSet<ulong> GetWorkerIdsInZone(PlacementSnapshot snapshot, string zone)
    {
        var workerIds = snapshot.Workers.Values
            .Where(worker => worker.Location.Zone == zone)
            .Select(worker => worker.Id)
            .ToImmutableSortedSet();
        if (workerIds.IsEmpty)
        {
            throw RpcStatus.NotFound($"no worker is in zone '{zone}'");
        }

        return workerIds;
    }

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
