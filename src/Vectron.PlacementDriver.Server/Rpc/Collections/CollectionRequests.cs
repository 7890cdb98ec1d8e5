using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Converts collection requests to commands.</summary>
internal static class CollectionRequests
{
    /// <summary>Converts and validates a request to create a collection.</summary>
    public static CreateCollection ToCommand(CreateCollectionRequest request)
    {
        var validator = new RequestValidator();
        var distance = validator.ParseDistance(request.Distance);
        return validator.EnsureValid(new CreateCollection(request.Name, request.Dimension, distance));
    }

    /// <summary>Converts and validates a request to delete a collection.</summary>
    public static DeleteCollection ToCommand(DeleteCollectionRequest request) =>
        new RequestValidator().EnsureValid(new DeleteCollection(request.Name));

    /// <summary>Returns the collection name, or throws INVALID_ARGUMENT if the name is invalid.</summary>
    public static string RequireValidName(string name) => CollectionRule.ValidateCollectionName(name) is { } error
        ? throw RpcStatus.InvalidArgument(error)
        : name;

    /// <summary>Creates the error for a collection that does not exist.</summary>
    public static RpcException CreateNotFoundError(string name) => RpcStatus.NotFound(CollectionRule.CreateNotFoundMessage(name));
}
