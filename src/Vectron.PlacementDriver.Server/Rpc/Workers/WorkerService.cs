using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Handles operator calls for individual workers.</summary>
internal sealed class WorkerService(StateReader reader, CommandProposer proposer, IReplicationHost replication)
    : Protocol.Admin.V1.WorkerService.WorkerServiceBase
{
    /// <inheritdoc/>
    public override async Task<UndrainWorkerResponse> UndrainWorker(UndrainWorkerRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var command = validator.EnsureValid(new UndrainWorker(validator.ParseWorkerId(request.WorkerId)));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new UndrainWorkerResponse { Warnings = { CallWarnings.Of(context) } };
    }

    /// <inheritdoc/>
    public override async Task<SetMaintenanceResponse> SetMaintenance(SetMaintenanceRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseWorkerId(request.WorkerId);
        var command = validator.EnsureValid(new SetWorkerMaintenance(workerId, request.UntilUnixMs));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new SetMaintenanceResponse();
    }

    /// <inheritdoc/>
    public override async Task<DeclareDiskLostResponse> DeclareDiskLost(
        DeclareDiskLostRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseWorkerId(request.WorkerId);
        var command = validator.EnsureValid(new DeclareDiskLost(workerId) { Force = request.Force ? true : null });
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new DeclareDiskLostResponse();
    }

    /// <inheritdoc/>
    public override async Task<DeclareDiskSoundResponse> DeclareDiskSound(
        DeclareDiskSoundRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var command = validator.EnsureValid(new DeclareDiskSound(validator.ParseWorkerId(request.WorkerId)));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new DeclareDiskSoundResponse();
    }

    /// <inheritdoc/>
    public override async Task<DecommissionWorkersResponse> DecommissionWorkers(
        DecommissionWorkersRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var command = validator.EnsureValid(
            new DecommissionWorkers([.. request.WorkerIds.Select(id => validator.ParseWorkerId(id))]));
        await proposer.ProposeOrThrowAsync(command, request, context);

        // A repeated call may come after a new worker has taken an address.
        var state = replication.Current;
        var addressesInUse = state.Workers.Values
            .Where(worker => !worker.IsRetired && !command.WorkerIds.Contains(worker.Id))
            .Select(worker => worker.RaftAddress);
        return new DecommissionWorkersResponse
        {
            RaftAddresses = { command.WorkerIds.Select(state.FindRaftAddress).OfType<string>().Except(addressesInUse) },
            Warnings = { CallWarnings.Of(context) },
        };
    }

    /// <inheritdoc/>
    public override async Task<DescribeWorkersResponse> DescribeWorkers(
        DescribeWorkersRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var isFirstPage = request.AfterWorkerId.Length == 0;
        var afterWorkerId = isFirstPage ? 0 : validator.ParseId("after_worker_id", request.AfterWorkerId);
        validator.EnsureValid();
        if (request.Limit is < 0 or > WorkerDescriptions.MaxPerPage)
        {
            throw RpcStatus.InvalidArgument($"limit {request.Limit} must be from 0 to {WorkerDescriptions.MaxPerPage}");
        }

        var snapshot = await reader.ReadInTurnAsync(context);
        return WorkerDescriptions.BuildPage(snapshot, afterWorkerId, request.Limit, request.Absent);
    }

    /// <inheritdoc/>
    public override async Task<DescribeCopiesResponse> DescribeCopies(
        DescribeCopiesRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadInTurnAsync(context);
        return CopyDescriptions.BuildResponse(snapshot, request, replication.NowUnixMs);
    }

    /// <inheritdoc/>
    public override async Task<MarkCopiesResponse> MarkCopies(MarkCopiesRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseWorkerId(request.WorkerId);
        ImmutableArray<string>? vectorIds = request.VectorIds.Count == 0 ? null : [.. request.VectorIds];
        var command = validator.EnsureValid(
            new StateMachine.Copies.MarkCopies(workerId, [.. request.ShardIds], vectorIds));
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);

        // For this command, Outcome.Id is the number of copies that were marked.
        return new MarkCopiesResponse { Marked = (int)committed.Outcome.Id };
    }

    /// <inheritdoc/>
    public override async Task<RecordScrubResponse> RecordScrub(RecordScrubRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        var reported = new RequestValidator().EnsureValid(ScrubRequests.ToCommand(request));

        // If an operator confirmed a worker's copies after the scrub began, the scrub's readings of that worker are
        // outdated. The state machine would drop them too, but the caller must learn whose they were.
        var current = reported.WithoutOutdatedReadings(snapshot);
        await proposer.ProposeOrThrowAsync(current, request, context);
        return new RecordScrubResponse { ConfirmedWorkerIds = { FindDroppedWorkerIds(reported, current) } };
    }

    /// <inheritdoc/>
    public override async Task<ConfirmCopiesResponse> ConfirmCopies(ConfirmCopiesRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseWorkerId(request.WorkerId);
        var shards = request.Shards.Select(shard => new StateMachine.Copies.CheckedShard(shard.ShardId, shard.Epoch));
        var command = validator.EnsureValid(
            new StateMachine.Copies.ConfirmCopies(workerId, request.Revision, [.. shards]));
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);

        // For this command, Outcome.Id is the number of copies that were confirmed.
        return new ConfirmCopiesResponse { Confirmed = (int)committed.Outcome.Id };
    }

    /// <inheritdoc/>
    public override async Task<RepairCopiesResponse> RepairCopies(
        RepairCopiesRequest request, ServerCallContext context)
    {
        var copies = request.Copies.Select(copy =>
            new StateMachine.Repairs.CopyToRepair(copy.ShardId, copy.WorkerId, copy.Epoch, copy.AcceptLoss)
            {
                AtRiskPerMille = copy.AtRiskPerMille == 0 ? null : copy.AtRiskPerMille,
                OnlyAcceptsLoss = copy.OnlyAcceptLoss ? true : null,
            });
        var command = new RequestValidator().EnsureValid(new StateMachine.Repairs.RequestRepairs([.. copies]));
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);

        // For this command, Outcome.Id is the number of copies that will be replaced.
        return new RepairCopiesResponse { Accepted = (int)committed.Outcome.Id };
    }

    // Both commands have the same shards in the same order. They differ only in the workers that each shard lists.
    private static IEnumerable<ulong> FindDroppedWorkerIds(
        StateMachine.Copies.RecordScrub reported, StateMachine.Copies.RecordScrub current)
    {
        var droppedWorkerIds = new List<ulong>();
        foreach (var (reportedShard, currentShard) in reported.Shards.Zip(current.Shards))
        {
            droppedWorkerIds.AddRange(reportedShard.CheckedWorkerIds.Except(currentShard.CheckedWorkerIds));
        }

        return droppedWorkerIds.Distinct();
    }
}
