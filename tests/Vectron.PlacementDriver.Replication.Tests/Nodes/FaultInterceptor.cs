using System.Collections.Concurrent;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A server interceptor that lets a test delay, drop or damage the calls to a node.</summary>
internal sealed class FaultInterceptor : Interceptor
{
    private readonly ConcurrentDictionary<Type, Action<object>> damages = new();

    /// <summary>A callback that is awaited before each call is handled. It receives the method name.</summary>
    public Func<string, Task>? BeforeCall { get; set; }

    /// <summary>Called with each response to a streamed append request.</summary>
    public Action<AppendEntriesResponse>? OnAppendResponse { get; set; }

    /// <summary>Whether to drop all calls.</summary>
    public bool ShouldDropAllCalls { get; set; }

    /// <summary>Calls from the node with this id are dropped; 0 for none.</summary>
    public ulong BlockedCallerId { get; set; }

    /// <summary>Drops pre-vote requests to this node, so that it helps no other node to become the leader.</summary>
    public void DropPreVotes() => BeforeCall = method =>
        method == "PreVote" ? Task.FromException(new IOException("dropped by the test")) : Task.CompletedTask;

    /// <summary>Changes the next message of a type that this node receives or answers with.</summary>
    public void DamageNext<T>(Action<T> damage) => damages[typeof(T)] = message => damage((T)message);

    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        await ApplyFaultsAsync(context);
        return Damage(await continuation(Damage(request), context));
    }

    public override async Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, ServerCallContext context, ClientStreamingServerMethod<TRequest, TResponse> continuation)
    {
        await ApplyFaultsAsync(context);
        var requests = new FaultInjectingStreamReader<TRequest>(requestStream, this, () => Task.CompletedTask);
        return Damage(await continuation(requests, context));
    }

    /// <summary>Treats each append in a stream like a separate call.</summary>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        continuation(
            new FaultInjectingStreamReader<TRequest>(
                requestStream, this, () => ApplyFaultsAsync(context, "AppendEntries")),
            new ObservingStreamWriter<TResponse>(responseStream, this), context);

    private T Damage<T>(T message)
    {
        if (damages.TryRemove(typeof(T), out var damage))
        {
            damage(message!);
        }

        return message;
    }

    private Task ApplyFaultsAsync(ServerCallContext context) => ApplyFaultsAsync(context, context.Method.Split('/')[^1]);

    private async Task ApplyFaultsAsync(ServerCallContext context, string method)
    {
        if (ShouldDropAllCalls || (BlockedCallerId != 0 && PeerMetadata.Read(context.RequestHeaders).FromNodeId == BlockedCallerId))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "cut off by the test"));
        }

        if (BeforeCall is { } beforeCall)
        {
            await beforeCall(method);
        }
    }

    private sealed class ObservingStreamWriter<T>(IServerStreamWriter<T> stream, FaultInterceptor faults) : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get => stream.WriteOptions; set => stream.WriteOptions = value; }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            faults.OnAppendResponse?.Invoke((AppendEntriesResponse)(object)message!);
            return stream.WriteAsync(faults.Damage(message), cancellationToken);
        }
    }

    private sealed class FaultInjectingStreamReader<T>(
        IAsyncStreamReader<T> stream, FaultInterceptor faults, Func<Task> applyFaultsAsync) : IAsyncStreamReader<T>
    {
        public T Current => stream.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            var hasNext = await stream.MoveNext(cancellationToken);
            if (hasNext)
            {
                await applyFaultsAsync();
                _ = faults.Damage(Current);
            }

            return hasNext;
        }
    }
}
