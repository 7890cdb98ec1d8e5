using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Ends a reflection stream at its deadline even if the caller has stopped reading, and when the node stops even if the
/// caller keeps the stream open. That service reads and writes without a token.
/// </summary>
internal sealed class ReflectionInterceptor(CallGate gate) : Interceptor
{
    /// <inheritdoc/>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        continuation(
            new StoppableReader<TRequest>(requestStream, gate.ClosingToken),
            new DeadlineStreamWriter<TResponse>(responseStream, context),
            context);

    private sealed class StoppableReader<T>(IAsyncStreamReader<T> requests, CancellationToken closingToken)
        : IAsyncStreamReader<T>
    {
        public T Current => requests.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, closingToken);
            try
            {
                return await requests.MoveNext(linked.Token);
            }
            catch (OperationCanceledException) when (closingToken.IsCancellationRequested)
            {
                throw CallGate.CreateStoppingException();
            }
        }
    }
}
