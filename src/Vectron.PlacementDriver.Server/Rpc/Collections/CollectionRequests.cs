using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Converts collection requests to commands.</summary>
internal static class CollectionRequests
{
    /// <summary>Converts and validates a request to create a collection.</summary>
    public static CreateCollection ToCommand(CreateCollectionRequest request)
    {
        var check = new RequestCheck();
        return check.Pass(new CreateCollection(request.Name, request.Dimension, check.Distance(request.Distance)));
    }

    /// <summary>Converts and validates a request to delete a collection.</summary>
    public static DeleteCollection ToCommand(DeleteCollectionRequest request) =>
        new RequestCheck().Pass(new DeleteCollection(request.Name));

    /// <summary>Checks the name of a collection.</summary>
    public static string NameOf(string name) => CollectionRule.ValidateCollectionName(name) is { } fault
        ? throw RpcStatus.InvalidArgument(fault)
        : name;

    /// <summary>
    /// Creates a collection, unless its name contains characters that would garble logs and tables. The command itself
    /// must accept such names, because existing Raft logs contain them.
    /// </summary>
    public static async Task CreateAsync(ReplicationCalls calls, CreateCollection command, IMessage request, ServerCallContext context)
    {
        // Let the name of an existing collection through, so that the client still gets ALREADY_EXISTS.
        if (VisibleText.IsDisruptive(command.Name) && !(await calls.ReadAsync(context)).Collections.ContainsKey(command.Name))
        {
            throw RpcStatus.InvalidArgument($"collection name {VisibleText.Of(QuotedText.Of(command.Name))} holds a line separator or a direction mark");
        }

        await calls.ExecuteCommandAsync(command, request, context);
    }

    /// <summary>Creates the error for a collection that does not exist.</summary>
    public static RpcException Unknown(string name) => RpcStatus.NotFound(CollectionRule.NotFound(name));
}
