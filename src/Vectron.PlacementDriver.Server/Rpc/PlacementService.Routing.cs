using Grpc.Core;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override Task<GetWorkerResponse> GetWorker(GetWorkerRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        return routes.AnswerAsync(context, name, (snapshot, collection) =>
        {
            var (shard, worker) = ShardRouter.Find(snapshot, collection, request.VectorId);
            if (worker is null)
            {
                var reason = $"shard {shard.Id} of collection {QuotedText.Of(collection.Name)} has no healthy replica";
                context.ResponseTrailers.Add(RpcMetadata.NoReplica, "true");
                return RpcStatus.Refuse<GetWorkerResponse>(context, StatusCode.Unavailable, reason);
            }

            return RouteDescription.Of(shard, worker, time.GetUtcNow());
        });
    }

    /// <inheritdoc/>
    public override Task<ListWorkersForCollectionResponse> ListWorkersForCollection(
        ListWorkersForCollectionRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        return routes.AnswerForAllShardsAsync(context, name, (snapshot, collection) =>
        {
            var workers = ShardRouter.FindWorkers(snapshot, collection);
            if (workers.IsEmpty)
            {
                var reason = $"collection {QuotedText.Of(collection.Name)} has no healthy replica";
                context.ResponseTrailers.Add(RpcMetadata.NoReplica, "true");
                return RpcStatus.Refuse<ListWorkersForCollectionResponse>(context, StatusCode.Unavailable, reason);
            }

            var addresses = workers.Select(worker => worker.GrpcAddress);
            return new ListWorkersForCollectionResponse { GrpcAddresses = { addresses } };
        });
    }
}
