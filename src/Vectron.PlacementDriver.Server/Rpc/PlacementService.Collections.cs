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
        var command = CollectionRequests.ToCommand(request);
        await collectionCreator.CreateAsync(command, request, context);
        return new CreateCollectionResponse { Success = true };
    }

    /// <inheritdoc/>
    public override async Task<ListCollectionsResponse> ListCollections(
        ListCollectionsRequest request, ServerCallContext context)
    {
        var snapshot = await routes.ReadAsync(context);
        return await lists.ListCollectionsAsync(context, snapshot);
    }

    /// <inheritdoc/>
    public override async Task<DeleteCollectionResponse> DeleteCollection(
        DeleteCollectionRequest request, ServerCallContext context)
    {
        var command = CollectionRequests.ToCommand(request);
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new DeleteCollectionResponse { Success = true };
    }

    /// <inheritdoc/>
    public override Task<GetCollectionStatusResponse> GetCollectionStatus(
        GetCollectionStatusRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Name);
        return routes.AnswerForAllShardsAsync(context, name, statusCache.GetStatus);
    }
}
