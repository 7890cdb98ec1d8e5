using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override async Task<RegisterWorkerResponse> RegisterWorker(
        RegisterWorkerRequest request, ServerCallContext context)
    {
        var command = addresses.Check(replication.Current, WorkerRequests.ToCommand(request));
        var committed = await calls.ExecuteCommandAsync(command, request, context);
        return new RegisterWorkerResponse
        {
            WorkerId = committed.Outcome.Id.ToString(CultureInfo.InvariantCulture),
            Success = true,
        };
    }

    /// <inheritdoc/>
    public override async Task<HeartbeatResponse> Heartbeat(HeartbeatRequest request, ServerCallContext context)
    {
        var command = WorkerRequests.ToCommand(request);
        var (outcome, snapshot) = await calls.ProposeAsync(command, request, context);
        if (outcome.Reason == RejectionReason.NotFound)
        {
            return Refuse(outcome.Message, snapshot);
        }

        if (!outcome.IsAccepted)
        {
            throw RpcStatus.Rejected(outcome);
        }

        if (!snapshot.Workers.TryGetValue(command.WorkerId, out var worker))
        {
            return Refuse(WorkerRule.NotFound(command.WorkerId), snapshot);
        }

        // A frozen state may be outdated, so an unknown shard may really belong to the worker. This also applies to the
        // first worker that reports a newer state. That worker gets an empty list.
        if (worker.ShowsLaterState == true && snapshot.Freeze is null)
        {
            Log.LaterState(logger, worker.Id, worker.RaftAddress);
        }
        else if (worker.StrangeShardId != 0 && snapshot.Freeze is null)
        {
            Log.StrangeShard(logger, worker.Id, worker.RaftAddress, worker.StrangeShardId);
            return Refuse(
                $"worker '{worker.Id}' runs shard {worker.StrangeShardId}, which was never assigned to it: its data directory belongs to another worker or cluster",
                snapshot);
        }

        return new HeartbeatResponse
        {
            Ok = true,
            Message = assignments.ListOf(snapshot, worker),
            AssignmentsEpoch = snapshot.AssignmentsEpoch,
        };
    }

    // With ok=false, workers only log the message, so the message carries the reason instead of an assignment list.
    private static HeartbeatResponse Refuse(string reason, PlacementSnapshot snapshot) =>
        new() { Message = reason, AssignmentsEpoch = snapshot.AssignmentsEpoch };

    /// <inheritdoc/>
    public override async Task<ListWorkersResponse> ListWorkers(ListWorkersRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        return WorkerListing.Of(snapshot);
    }

    /// <inheritdoc/>
    public override async Task<DrainWorkerResponse> DrainWorker(DrainWorkerRequest request, ServerCallContext context)
    {
        var check = new RequestCheck();
        var command = check.Pass(new DrainWorker(check.WorkerId(request.WorkerId)));
        await calls.ExecuteCommandAsync(command, request, context);
        return new DrainWorkerResponse { Success = true };
    }

    /// <inheritdoc/>
    public override async Task<RemoveWorkerResponse> RemoveWorker(RemoveWorkerRequest request, ServerCallContext context)
    {
        var check = new RequestCheck();
        var command = check.Pass(new RemoveWorker(check.WorkerId(request.WorkerId)));
        await calls.ExecuteCommandAsync(command, request, context);
        return new RemoveWorkerResponse { Success = true };
    }

    private static partial class Log
    {
        [LoggerMessage(3112, LogLevel.Error, "Worker {WorkerId} at {RaftAddress} reports a worker, shard or epoch that this state has not reached: either its data directory belongs to another cluster, or this state is an old copy. It gets empty lists, and the cluster freezes if a second worker reports the same problem")]
        public static partial void LaterState(ILogger logger, ulong workerId, string raftAddress);

        [LoggerMessage(3110, LogLevel.Error, "Worker {WorkerId} at {RaftAddress} runs shard {ShardId}, which was never assigned to it: it is refused until its data directory is corrected")]
        public static partial void StrangeShard(ILogger logger, ulong workerId, string raftAddress, ulong shardId);
    }
}
