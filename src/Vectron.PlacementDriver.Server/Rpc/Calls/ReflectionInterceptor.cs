using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Ends a reflection stream at its deadline even if the caller has stopped reading. That service writes without the
/// call's token.
/// </summary>
internal sealed class ReflectionInterceptor : Interceptor
{
    /// <inheritdoc/>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        continuation(requestStream, new DeadlineStreamWriter<TResponse>(responseStream, context), context);
}
