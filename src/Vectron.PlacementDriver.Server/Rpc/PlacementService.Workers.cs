using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    private readonly HeartbeatWorkLimiter listLimiter = new();

    /// <inheritdoc/>
    public override async Task<RegisterWorkerResponse> RegisterWorker(
        RegisterWorkerRequest request, ServerCallContext context)
    {
        var command = addressChecker.CheckAndNormalize(replication.Current, WorkerRequests.ToCommand(request));
        await lostStateGuard.CheckAsync(command, context);
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return new RegisterWorkerResponse
        {
            WorkerId = committed.Outcome.Id.ToString(CultureInfo.InvariantCulture),
            Success = true,
        };
    }

    /// <inheritdoc/>
    public override async Task<HeartbeatResponse> Heartbeat(HeartbeatRequest request, ServerCallContext context)
    {
        var command = WorkerRequests.ToCommand(request) with
        {
            SentUnixSeconds = request.Timestamp > 0 ? request.Timestamp : null,
        };
        var (outcome, snapshot) = await proposer.ProposeAsync(command, request, context);
        if (!outcome.IsAccepted && outcome.Reason != RejectionReason.NotFound)
        {
            throw RpcStatus.Rejected(outcome);
        }

        var delivery = ListDelivery.Decide(snapshot, command);
        var refusal = delivery.ExplainRefusal(command.WorkerId);

        // The snapshot may include later commands, which may have removed the worker.
        if (!outcome.IsAccepted || snapshot.FindWorker(command.WorkerId) is not { } worker)
        {
            var showsOutcome = !outcome.IsAccepted && delivery.Obstacle != ListObstacle.LostShard;
            return RefuseHeartbeat(showsOutcome ? outcome.Message : refusal!, delivery, snapshot);
        }

        // A heartbeat that needed no log entry is not in the state yet, so its time comes with the outcome.
        var heartbeatUnixMs = outcome.HeartbeatUnixMs ?? worker.LastHeartbeatUnixMs;

        // Remember which worker uses this connection, so that the worker can become suspect if the connection closes.
        var connection = context.GetHttpContext().Features.Get<HeartbeatConnection>();
        connection?.RecordAccepted(worker.Id, heartbeatUnixMs);
        LogObstacle(delivery, worker, snapshot);
        if (refusal is not null)
        {
            return RefuseHeartbeat(refusal, delivery, snapshot);
        }

        using var turn = await listLimiter.WaitAsync(AssignmentCache.CountShards(snapshot, worker));
        return assignmentCache.CreateResponse(snapshot, worker);
    }

    private void LogObstacle(ListDelivery delivery, Worker worker, PlacementSnapshot snapshot)
    {
        if (delivery.Obstacle == ListObstacle.StrangeShard)
        {
            Log.StrangeShard(logger, worker.Id, worker.RaftAddress, delivery.ShardId);
        }

        // The record is asked, because a lost shard in the heartbeat would hide the later state.
        if (ListDelivery.Decide(snapshot, worker).Obstacle == ListObstacle.LaterState)
        {
            Log.LaterState(logger, worker.Id, worker.RaftAddress);
        }
    }

    // The Message field normally holds the assignment list, but here it holds the reason for the refusal. This is safe:
    // when Ok is false, a worker does nothing with the field except log it.
    private static HeartbeatResponse RefuseHeartbeat(string reason, ListDelivery delivery, PlacementSnapshot snapshot)
    {
        var epoch = delivery.Obstacle == ListObstacle.LostShard ? 0 : snapshot.AssignmentsEpoch;
        return new HeartbeatResponse { Ok = false, Message = reason, AssignmentsEpoch = epoch };
    }

    /// <inheritdoc/>
    public override async Task<ListWorkersResponse> ListWorkers(ListWorkersRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        return await lists.ListWorkersAsync(context, snapshot);
    }

    /// <inheritdoc/>
    public override async Task<DrainWorkerResponse> DrainWorker(DrainWorkerRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var command = validator.EnsureValid(new DrainWorker(validator.ParseWorkerId(request.WorkerId)));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new DrainWorkerResponse { Success = true };
    }

    /// <inheritdoc/>
    public override async Task<RemoveWorkerResponse> RemoveWorker(RemoveWorkerRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var command = validator.EnsureValid(new RemoveWorker(validator.ParseWorkerId(request.WorkerId)));
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new RemoveWorkerResponse { Success = true };
    }

    private static partial class Log
    {
        [LoggerMessage(3112, LogLevel.Error, "Worker {WorkerId} at {RaftAddress} reports a worker id, shard id or epoch that is newer than the driver's state: either its data directory belongs to another cluster, or the driver's state is an old copy. The worker gets empty assignment lists, and the cluster freezes if a second worker reports the same problem")]
        public static partial void LaterState(ILogger logger, ulong workerId, string raftAddress);

        [LoggerMessage(3110, LogLevel.Error, "Worker {WorkerId} at {RaftAddress} runs shard {ShardId}, which was never assigned to it: it is refused until its data directory is corrected")]
        public static partial void StrangeShard(ILogger logger, ulong workerId, string raftAddress, ulong shardId);
    }
}
