using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>Maps requests about collections.</summary>
internal static class CollectionRequests
{
    /// <summary>A creation.</summary>
    public static CreateCollection ToCommand(CreateCollectionRequest request)
    {
        var check = new RequestCheck();
        return check.Pass(new CreateCollection(request.Name, request.Dimension, check.Distance(request.Distance)));
    }

    /// <summary>A deletion.</summary>
    public static DeleteCollection ToCommand(DeleteCollectionRequest request) =>
        new RequestCheck().Pass(new DeleteCollection(request.Name));

    /// <summary>Checks the name of a collection.</summary>
    public static string NameOf(string name) => CollectionRule.FindNameFault(name) is { } fault
        ? throw RpcStatus.InvalidArgument(fault)
        : name;

    /// <summary>
    /// Carries out a creation, unless the name would garble the lines in which it is shown. The command itself accepts such names,
    /// because existing Raft logs contain collections that have one.
    /// </summary>
    public static async Task CreateAsync(ReplicaCalls calls, CreateCollection command, IMessage request, ServerCallContext context)
    {
        // An existing collection passes, so that the client still gets ALREADY_EXISTS.
        if (VisibleText.IsDisruptive(command.Name) && !(await calls.ReadAsync(context)).Collections.ContainsKey(command.Name))
        {
            throw RpcStatus.InvalidArgument($"collection name {VisibleText.Of(QuotedText.Of(command.Name))} holds a line separator or a direction mark");
        }

        await calls.CarryOutAsync(command, request, context);
    }

    /// <summary>There is no such collection.</summary>
    public static RpcException Unknown(string name) => RpcStatus.NotFound(CollectionRule.NotFound(name));
}
