using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Gives the gRPC library the methods of <see cref="PeerServer"/>. Unlike the library's own binder, it binds each unary
/// method as an <see cref="UntypedMethod"/>, so that a node starts sooner.
/// </summary>
internal sealed class PeerBinder(PeerServer server) : ServiceBinderBase, IServiceMethodProvider<PeerBinder>
{
    private static readonly object[] Metadata = [new HttpMethodMetadata([HttpMethods.Post], acceptCorsPreflight: true)];

    private ServiceMethodProviderContext<PeerBinder>? methods;

    /// <inheritdoc/>
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<PeerBinder> context)
    {
        methods = context;
        PeerService.BindService(this, server);
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        AddUnaryMethod(UntypedMethod.Of(method, handler!));

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
        methods!.AddClientStreamingMethod(method, Metadata, (_, requests, context) => handler!(requests, context));

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        methods!.AddDuplexStreamingMethod(
            method, Metadata, (_, requests, responses, context) => handler!(requests, responses, context));

    private void AddUnaryMethod(UntypedMethod untyped) =>
        methods!.AddUnaryMethod(untyped.Method, Metadata, (_, request, context) => untyped.Handler(request, context));
}
