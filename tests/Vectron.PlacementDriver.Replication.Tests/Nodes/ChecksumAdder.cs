using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>Gives the requests that a test writes by hand their checksums, as a node would.</summary>
internal sealed class ChecksumAdder : Interceptor
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation) => continuation(request, Wrap(context));

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation) => continuation(Wrap(context));

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation) => continuation(Wrap(context));

    private static ClientInterceptorContext<TRequest, TResponse> Wrap<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context)
        where TRequest : class
        where TResponse : class
    {
        var method = context.Method;
        var requests = Marshallers.Create<TRequest>(
            request => Encode((IMessage)request), _ => throw new NotSupportedException("a client reads no request"));
        return new(
            new(method.Type, method.ServiceName, method.Name, requests, method.ResponseMarshaller),
            context.Host,
            context.Options);
    }

    private static byte[] Encode(IMessage request)
    {
        var covered = request is InstallSnapshotRequest part ? part.Header : request;
        if (covered?.Descriptor.FindFieldByName("checksum") is not null)
        {
            _ = PeerChecksum.Add(covered);
        }

        return request.ToByteArray();
    }
}
