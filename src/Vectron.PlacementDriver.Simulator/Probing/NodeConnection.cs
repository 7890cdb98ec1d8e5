using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Simulator.Probing;

/// <summary>A plain-text channel with the keep-alive settings of Vectron's workers. It dials again when its connection has ended.</summary>
/// <param name="address">The host:port to dial.</param>
/// <param name="onConnected">Called for each new TCP connection.</param>
internal sealed class NodeConnection(string address, Action onConnected) : IDisposable
{
    private readonly GrpcChannel channel = CreateChannel(address, onConnected);

    public string Address => address;

    /// <summary>Sends a call once.</summary>
    /// <returns>The response, and whether it came from a node without a leader.</returns>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<(IMessage Response, bool IsStale)> CallAsync(string method, IMessage request, DateTime? deadline, CancellationToken cancellationToken)
    {
        try
        {
            var options = new CallOptions(deadline: deadline, cancellationToken: cancellationToken);
            var rpc = PlacementMethod.Find(method)!.Rpc;
            using var call = channel.CreateCallInvoker().AsyncUnaryCall(rpc, host: null, options, request);
            var response = await call.ResponseAsync;
            var isStale = call.GetTrailers().Get("vectron-stale") is not null;
            return (response, isStale);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    /// <summary>Sends a call once, and returns whether it succeeded.</summary>
    public async Task<bool> TryCallAsync(
        string method, IMessage request, DateTime deadline, CancellationToken cancellationToken)
    {
        try
        {
            _ = await CallAsync(method, request, deadline, cancellationToken);
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => channel.Dispose();

    private static GrpcChannel CreateChannel(string address, Action onConnected)
    {
        var url = address.Contains("://", StringComparison.Ordinal) ? address : $"http://{address}";
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (context, cancellationToken) =>
            {
                var stream = await Dialer.DialAsync(context, cancellationToken);
                onConnected();
                return stream;
            },
            KeepAlivePingDelay = TimeSpan.FromSeconds(20),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            UseProxy = false,
        };
        return GrpcChannel.ForAddress(url, new GrpcChannelOptions { DisposeHttpClient = true, HttpHandler = handler });
    }
}
