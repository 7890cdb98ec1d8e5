using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// The gRPC channel to one worker. It is unencrypted, because workers do not support TLS. This class is thread-safe.
/// </summary>
public sealed class WorkerChannel : IDisposable
{
    // Both are null if the worker's address is invalid.
    private readonly GrpcChannel? channel;
    private readonly WorkerService.WorkerServiceClient? client;

    private volatile bool hasConnected;

    /// <summary>Creates the channel. It connects on the first call.</summary>
    /// <param name="address">The worker's address, as host:port.</param>
    /// <param name="connectTimeout">How long an attempt to connect may take.</param>
    public WorkerChannel(string address, TimeSpan connectTimeout)
    {
        if (!Uri.TryCreate($"http://{address}", UriKind.Absolute, out var uri))
        {
            return;
        }

        var progress = new ConnectionProgress();
        channel = GrpcChannel.ForAddress(uri, new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler
            {
                ConnectCallback = async (context, cancellationToken) =>
                {
                    // A worker proves no identity, so an address that it had earlier may lead to another worker.
                    var connection = await Dialer.DialAsync(
                        context.DnsEndPoint, NameResolver.WithoutFallback, progress, cancellationToken);
                    hasConnected = true;
                    return connection;
                },
                PlaintextStreamFilter = progress.RecordConnectionAsync,
                ConnectTimeout = connectTimeout,
                UseProxy = false,
            },
            DisposeHttpClient = true,

            // Responses can contain vector metadata of any size.
            MaxReceiveMessageSize = null,
        });
        client = new WorkerService.WorkerServiceClient(channel.Intercept(progress));
    }

    /// <summary>Whether a TCP connection to the worker's address has ever been opened.</summary>
    public bool HasConnected => hasConnected;

    /// <summary>Returns the client for calls to the worker.</summary>
    /// <exception cref="RpcException">The worker's address is invalid.</exception>
    public WorkerService.WorkerServiceClient GetClient() => client
        ?? throw new RpcException(new Status(StatusCode.InvalidArgument, "the worker's gRPC address is invalid"));

    /// <inheritdoc/>
    public void Dispose() => channel?.Dispose();
}
