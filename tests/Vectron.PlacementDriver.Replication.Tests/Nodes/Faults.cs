using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A server interceptor that lets a test delay or drop the calls to a node.</summary>
internal sealed class Faults : Interceptor
{
    /// <summary>Awaited with the method's name before each call is answered.</summary>
    public Func<string, Task>? Before { get; set; }

    /// <summary>Called with each answer to a streamed append.</summary>
    public Action<AppendEntriesResponse>? Answered { get; set; }

    /// <summary>Whether to drop all calls.</summary>
    public bool CutOff { get; set; }

    /// <summary>The id of a node whose calls are dropped; 0 for none.</summary>
    public ulong CutOffFrom { get; set; }

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        await ApplyFaultsAsync(context);
        return await continuation(request, context);
    }

    public override async Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, ServerCallContext context, ClientStreamingServerMethod<TRequest, TResponse> continuation)
    {
        await ApplyFaultsAsync(context);
        return await continuation(requestStream, context);
    }

    /// <summary>Treats each append in a stream like a separate call.</summary>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        continuation(
            new PassedStream<TRequest>(requestStream, () => ApplyFaultsAsync(context, "AppendEntries")), new SeenAnswers<TResponse>(responseStream, this), context);

    private Task ApplyFaultsAsync(ServerCallContext context) => ApplyFaultsAsync(context, context.Method.Split('/')[^1]);

    private async Task ApplyFaultsAsync(ServerCallContext context, string method)
    {
        if (CutOff || (CutOffFrom != 0 && PeerMetadata.Read(context.RequestHeaders).From == CutOffFrom))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "cut off by the test"));
        }

        if (Before is { } before)
        {
            await before(method);
        }
    }

    private sealed class SeenAnswers<T>(IServerStreamWriter<T> stream, Faults faults) : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get => stream.WriteOptions; set => stream.WriteOptions = value; }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            faults.Answered?.Invoke((AppendEntriesResponse)(object)message!);
            return stream.WriteAsync(message, cancellationToken);
        }
    }

    private sealed class PassedStream<T>(IAsyncStreamReader<T> stream, Func<Task> applyFaultsAsync) : IAsyncStreamReader<T>
    {
        public T Current => stream.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            var hasNext = await stream.MoveNext(cancellationToken);
            if (hasNext)
            {
                await applyFaultsAsync();
            }

            return hasNext;
        }
    }
}
