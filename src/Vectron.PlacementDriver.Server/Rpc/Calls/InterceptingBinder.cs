using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Gives the gRPC library the methods of the placement and admin services, each already wrapped in the interceptors.
/// The library's own interceptors would be looked up and awaited one by one in every call.
/// </summary>
internal sealed class InterceptingBinder(
    IServiceProvider services, IReplicationHost replication, AuditInterceptor audit, RpcInterceptor rpc,
    WorkerIdentityInterceptor? workerIdentity = null, SelfServiceInterceptor? selfService = null,
    RevocationInterceptor? revocations = null)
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

        // These three interceptors exist only if TLS is on.
        call = workerIdentity?.Intercept(call) ?? call;
        call = selfService?.Intercept(method, call) ?? call;
        call = revocations?.Intercept(method, call) ?? call;
        call = rpc.Intercept(method, call);
        call = audit.Intercept(method, call);
        methods!.AddUnaryMethod(WithRequestChecks(method), Metadata, (_, request, context) => call(request, context));
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        var call = rpc.Intercept(method, handler!);
        call = audit.Intercept(method, call);
        methods!.AddServerStreamingMethod(
            WithRequestChecks(method), Metadata, (_, request, responses, context) => call(request, responses, context));
    }

    private Method<TRequest, TResponse> WithRequestChecks<TRequest, TResponse>(Method<TRequest, TResponse> method)
    {
        var parse = method.RequestMarshaller.ContextualDeserializer;
        var requests = new Marshaller<TRequest>(method.RequestMarshaller.ContextualSerializer, Parse);
        return new(method.Type, method.ServiceName, method.Name, requests, method.ResponseMarshaller);

        TRequest Parse(DeserializationContext payload)
        {
            if (RequestScanner.NeedsScan(payload.PayloadLength))
            {
                // Descriptors take time and memory to build, so only a long request asks for one.
                var type = ((IMessage)parse(new EmptyPayload())!).Descriptor;
                RequestScanner.Scan(payload.PayloadAsReadOnlySequence(), type, replication.Current);
            }

            try
            {
                return parse(payload);
            }
            catch (InvalidProtocolBufferException exception)
            {
                // The library would omit the reason, and log the caller's mistake as an error of this node.
                var reason = $"the request is not a valid message for {method.Name}: {exception.Message}";
                throw new RpcException(new Status(StatusCode.Unknown, reason));
            }
        }
    }
}
