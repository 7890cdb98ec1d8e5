using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Collections;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override Task<GetWorkerResponse> GetWorker(GetWorkerRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        return calls.ReadRoutesAsync(context, snapshot =>
        {
            var (shard, worker) = ShardRouter.Find(snapshot, RequireCollection(snapshot, name), request.VectorId);
            return worker is null
                ? throw RpcStatus.Unavailable($"shard {shard.Id} of collection {QuotedText.Of(name)} has no healthy replica")
                : RouteDescription.Of(shard, worker, time.GetUtcNow());
        }, name);
    }

    /// <inheritdoc/>
    public override Task<ListWorkersForCollectionResponse> ListWorkersForCollection(
        ListWorkersForCollectionRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        return calls.ReadRoutesAsync(context, snapshot =>
        {
            var workers = ShardRouter.FindWorkers(snapshot, RequireCollection(snapshot, name));
            return workers.IsEmpty
                ? throw RpcStatus.Unavailable($"collection {QuotedText.Of(name)} has no healthy replica")
                : new ListWorkersForCollectionResponse { GrpcAddresses = { workers.Select(worker => worker.GrpcAddress) } };
        }, name);
    }

    private static Collection RequireCollection(PlacementSnapshot snapshot, string name) =>
        snapshot.FindCollection(name) ?? throw CollectionRequests.CreateNotFoundError(name);
}
