using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Takeover;
using Model = Vectron.PlacementDriver.StateMachine.Takeover;
using Wire = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Imports a cluster's state from another placement driver, so that this driver can take over.</summary>
internal sealed class ImportService(StateReader reader, CommandProposer proposer, IncomingStateGuard memory)
    : Protocol.Admin.V1.ImportService.ImportServiceBase
{
    /// <inheritdoc/>
    public override async Task<ImportClusterResponse> ImportCluster(ImportClusterRequest request, ServerCallContext context)
    {
        var command = ToCommand(request);
        var snapshot = await reader.ReadAsync(context);
        await memory.CheckAnnouncedAsync("import", request.Size, snapshot, context);
        await memory.CheckImportAsync(command, snapshot, context);
        if (!request.DryRun)
        {
            var committed = await proposer.ProposeOrThrowAsync(command, request, context);
            return new ImportClusterResponse { Revision = committed.Snapshot.Revision };
        }

        // A dry run only checks the command against the snapshot.
        if (command.FindObstacle(snapshot) is { } obstacle)
        {
            throw RpcStatus.Rejected(CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle));
        }

        return new ImportClusterResponse { Revision = snapshot.Revision };
    }

    private static ImportCluster ToCommand(ImportClusterRequest request)
    {
        var validator = new RequestValidator();
        var command = new ImportCluster(
            request.ImportId,
            request.Source,
            request.Part,
            request.Parts,
            [.. request.Workers.Select(worker => ToWorker(worker, validator))],
            [.. request.Rerankers.Select(reranker => ToReranker(reranker, validator))],
            [.. request.Collections.Select(collection => ToCollection(collection, validator))]);
        return validator.EnsureValid(command with { AllowsExtraReplicas = true });
    }

    private static Model.ImportedWorker ToWorker(Wire.ImportedWorker worker, RequestValidator validator) => new(
        worker.WorkerId,
        validator.RequireNonWildcard("worker grpc_address", worker.GrpcAddress),
        validator.RequireNonWildcard("worker raft_address", worker.RaftAddress),
        worker.SearchOnly,
        worker.Healthy);

    private static Model.ImportedReranker ToReranker(Wire.ImportedReranker reranker, RequestValidator validator) => new(
        reranker.RerankerId,
        validator.RequireNonWildcard("reranker grpc_address", reranker.GrpcAddress));

    private static Model.ImportedCollection ToCollection(
        Wire.ImportedCollection collection, RequestValidator validator) => new(
            collection.Name,
            collection.Dimension,
            validator.ParseExactDistance(collection.Distance),
            collection.ReplicationFactor,
            [.. collection.Shards.Select(ToShard)]);

    private static Model.ImportedShard ToShard(Wire.ImportedShard shard) => new(
        shard.ShardId,
        new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd),
        shard.Epoch,
        [.. shard.Replicas],
        shard.LeaderId);
}
