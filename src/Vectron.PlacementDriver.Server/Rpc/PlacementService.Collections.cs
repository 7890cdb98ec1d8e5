using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Collections;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override async Task<CreateCollectionResponse> CreateCollection(
        CreateCollectionRequest request, ServerCallContext context)
    {
        await CollectionRequests.CreateAsync(calls, CollectionRequests.ToCommand(request), request, context);
        return new CreateCollectionResponse { Success = true };
    }

    /// <inheritdoc/>
    public override async Task<ListCollectionsResponse> ListCollections(
        ListCollectionsRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        var response = new ListCollectionsResponse();
        response.Collections.AddRange(snapshot.Collections.Keys);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<DeleteCollectionResponse> DeleteCollection(
        DeleteCollectionRequest request, ServerCallContext context)
    {
        var command = CollectionRequests.ToCommand(request);
        await calls.ExecuteCommandAsync(command, request, context);
        return new DeleteCollectionResponse { Success = true };
    }

    /// <inheritdoc/>
    public override async Task<GetCollectionStatusResponse> GetCollectionStatus(
        GetCollectionStatusRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Name);
        var snapshot = await calls.ReadAsync(context);
        return snapshot.Collections.TryGetValue(name, out var collection)
            ? CollectionDescription.Of(snapshot, collection)
            : throw CollectionRequests.CreateNotFoundError(name);
    }
}
