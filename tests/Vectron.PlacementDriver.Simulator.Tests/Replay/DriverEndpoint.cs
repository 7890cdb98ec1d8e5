using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// A connection to one node. It bypasses the client library, because a replay must send exactly the recorded calls and
/// see the gRPC status of every call.
/// </summary>
internal sealed class DriverEndpoint : IDisposable
{
    private readonly GrpcChannel channel;
    private readonly CallInvoker invoker;
    private readonly TimeProvider time;

    public DriverEndpoint(string address, TimeProvider time)
    {
        Address = address;
        this.time = time;
        var url = address.Contains("://", StringComparison.Ordinal) ? address : $"http://{address}";
        var handler = new SocketsHttpHandler
        {
            EnableMultipleHttp2Connections = true,

            // Ignore HTTP_PROXY, which is meant for external traffic.
            UseProxy = false,
        };
        var channelOptions = new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true };
        channel = GrpcChannel.ForAddress(url, channelOptions);
        invoker = channel.CreateCallInvoker();
    }

    /// <summary>The address, as host:port.</summary>
    public string Address { get; }

    /// <summary>Sends a call once.</summary>
    /// <returns>The response and the status. The response is null if the call failed.</returns>
    public async Task<(IMessage? Response, Status Status)> CallAsync(
        PlacementMethod method, IMessage request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var deadline = (time.GetUtcNow() + timeout).UtcDateTime;
        var options = new CallOptions(deadline: deadline, cancellationToken: cancellationToken);
        try
        {
            using var call = invoker.AsyncUnaryCall(method.Rpc, host: null, options, request);
            return (await call.ResponseAsync, Status.DefaultSuccess);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, failure.Status);
        }
    }

    public void Dispose() => channel.Dispose();
}
