using Grpc.Core;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Collections;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override Task<GetWorkerResponse> GetWorker(GetWorkerRequest request, ServerCallContext context) =>
        calls.ReadRoutesAsync(context, CollectionRequests.RequireValidName(request.Collection), (snapshot, collection) =>
        {
            var (shard, worker) = ShardRouter.Find(snapshot, collection, request.VectorId);
            return worker is null
                ? RpcStatus.Refuse<GetWorkerResponse>(context, StatusCode.Unavailable, $"shard {shard.Id} of collection {QuotedText.Of(collection.Name)} has no healthy replica")
                : RouteDescription.Of(shard, worker, time.GetUtcNow());
        });

    /// <inheritdoc/>
    public override Task<ListWorkersForCollectionResponse> ListWorkersForCollection(ListWorkersForCollectionRequest request, ServerCallContext context) =>
        calls.ReadRoutesAsync(context, CollectionRequests.RequireValidName(request.Collection), (snapshot, collection) =>
        {
            var workers = ShardRouter.FindWorkers(snapshot, collection);
            return workers.IsEmpty
                ? RpcStatus.Refuse<ListWorkersForCollectionResponse>(context, StatusCode.Unavailable, $"collection {QuotedText.Of(collection.Name)} has no healthy replica")
                : new ListWorkersForCollectionResponse { GrpcAddresses = { workers.Select(worker => worker.GrpcAddress) } };
        });
}
