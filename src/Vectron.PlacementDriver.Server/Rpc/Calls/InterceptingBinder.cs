using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Rpc.Workers;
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
    private const string HeartbeatMethodName = "/vectron.placementdriver.v1.PlacementService/Heartbeat";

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
        methods!.AddUnaryMethod(
            WithParseErrors(method, ChooseParser(method)), Metadata, (_, request, context) => call(request, context));
    }

    private static Func<DeserializationContext, object> ChooseParser(Method<object, object> method) =>
        method.FullName == HeartbeatMethodName
            ? payload => HeartbeatParser.Parse(payload.PayloadAsReadOnlySequence())
            : method.RequestMarshaller.ContextualDeserializer;

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var call = rpc.Intercept(method, handler!);
        call = audit.Intercept(method, call);
        methods!.AddServerStreamingMethod(
            WithParseErrors(method, method.RequestMarshaller.ContextualDeserializer),
            Metadata,
            (_, request, responses, context) => call(request, responses, context));
    }

    // Tells the caller why its request does not parse. The library sends the same status code, but without the reason,
    // and logs the caller's mistake as an error of this node.
    private static Method<TRequest, TResponse> WithParseErrors<TRequest, TResponse>(
        Method<TRequest, TResponse> method, Func<DeserializationContext, TRequest> parse)
    {
        var requests = new Marshaller<TRequest>(method.RequestMarshaller.ContextualSerializer, Parse);
        return new(method.Type, method.ServiceName, method.Name, requests, method.ResponseMarshaller);

        TRequest Parse(DeserializationContext payload)
        {
            try
            {
                return parse(payload);
            }
            catch (InvalidProtocolBufferException exception)
            {
                var reason = $"the request is not a valid message for {method.Name}: {exception.Message}";
                throw new RpcException(new Status(StatusCode.Unknown, reason));
            }
        }
    }
}
