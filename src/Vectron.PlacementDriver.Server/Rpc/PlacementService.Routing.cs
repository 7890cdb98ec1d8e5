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
    public override async Task<GetWorkerResponse> GetWorker(GetWorkerRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        var snapshot = await calls.ReadAsync(context);
        if (!snapshot.Collections.TryGetValue(name, out var collection))
        {
            throw CollectionRequests.CreateNotFoundError(name);
        }

        var (shard, worker) = ShardRouter.Find(snapshot, collection, request.VectorId);
        return worker is null
            ? throw RpcStatus.Unavailable($"shard {shard.Id} of collection {QuotedText.Of(name)} has no healthy replica")
            : RouteDescription.Of(shard, worker, time.GetUtcNow());
    }

    /// <inheritdoc/>
    public override async Task<ListWorkersForCollectionResponse> ListWorkersForCollection(
        ListWorkersForCollectionRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        var snapshot = await calls.ReadAsync(context);
        if (!snapshot.Collections.TryGetValue(name, out var collection))
        {
            throw CollectionRequests.CreateNotFoundError(name);
        }

        var workers = ShardRouter.FindWorkers(snapshot, collection);
        if (workers.IsEmpty)
        {
            throw RpcStatus.Unavailable($"collection {QuotedText.Of(name)} has no healthy replica");
        }

        var response = new ListWorkersForCollectionResponse();
        response.GrpcAddresses.AddRange(workers.Select(worker => worker.GrpcAddress));
        return response;
    }
}
