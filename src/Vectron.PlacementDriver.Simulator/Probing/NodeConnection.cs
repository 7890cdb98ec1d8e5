using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Replay;

namespace Vectron.PlacementDriver.Simulator.Probing;

/// <summary>A plain-text channel with the keep-alive settings of Vectron's workers. It dials again when its connection has ended.</summary>
/// <param name="address">The host:port to dial.</param>
/// <param name="onConnected">Called for each new TCP connection.</param>
internal sealed class NodeConnection(string address, Action onConnected) : IDisposable
{
    private readonly GrpcChannel channel = GrpcChannel.ForAddress(
        address.Contains("://", StringComparison.Ordinal) ? address : $"http://{address}",
        new GrpcChannelOptions
        {
            DisposeHttpClient = true,
            HttpHandler = new SocketsHttpHandler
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
            },
        });

    public string Address => address;

    /// <summary>Sends a call once.</summary>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<(IMessage Response, bool IsStale)> CallAsync(string method, IMessage request, DateTime? deadline, CancellationToken cancellationToken)
    {
        try
        {
            var options = new CallOptions(deadline: deadline, cancellationToken: cancellationToken);
            using var call = channel.CreateCallInvoker().AsyncUnaryCall(PlacementMethod.Find(method)!.Rpc, null, options, request);
            return (await call.ResponseAsync, call.GetTrailers().Get("vectron-stale") is not null);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw;
        }
    }

    /// <summary>Whether a call succeeds.</summary>
    public async Task<bool> AnswersAsync(string method, IMessage request, DateTime deadline, CancellationToken cancellationToken)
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
}
