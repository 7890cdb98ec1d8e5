using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Gives the gRPC library the methods of the placement and admin services, each already wrapped in the interceptors.
/// The library's own interceptors would be looked up and awaited one by one in every call.
/// </summary>
internal sealed class InterceptingBinder(IServiceProvider services, AuditInterceptor audit, RpcInterceptor rpc, WorkerIdentityInterceptor? workerIdentity = null)
    : ServiceBinderBase, IServiceMethodProvider<InterceptingBinder>
{
    private static readonly object[] Metadata = [new HttpMethodMetadata([HttpMethods.Post], acceptCorsPreflight: true)];

    private ServiceMethodProviderContext<InterceptingBinder>? methods;

    /// <inheritdoc/>
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<InterceptingBinder> context)
    {
        // BindServices calls AddMethod below for each gRPC method, and AddMethod registers the method in this context.
        methods = context;
        RpcSetup.BindServices(this, services);
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        AddUnaryMethod(UntypedMethod.Of(method, handler!));

    private void AddUnaryMethod(UntypedMethod untyped)
    {
        // Each interceptor wraps the handler built so far, so the last interceptor runs first.
        var (method, call) = untyped;
        if (workerIdentity is not null)
        {
            // This interceptor exists only if TLS is on.
            call = workerIdentity.Intercept(call);
        }

        call = rpc.Intercept(method, call);
        call = audit.Intercept(method, call);
        methods!.AddUnaryMethod(method, Metadata, (_, request, context) => call(request, context));
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var call = rpc.Intercept(method, handler!);
        call = audit.Intercept(method, call);
        methods!.AddServerStreamingMethod(
            method, Metadata, (_, request, responses, context) => call(request, responses, context));
    }
}
