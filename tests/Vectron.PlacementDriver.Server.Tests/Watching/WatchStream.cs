using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>The client side of a Watch call over a real gRPC connection.</summary>
internal sealed class WatchStream : IAsyncDisposable
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    private readonly GrpcChannel channel;
    private readonly AsyncServerStreamingCall<WatchResponse> call;

    public WatchStream(Uri server, WatchRequest request)
    {
        channel = GrpcChannel.ForAddress(server);
        call = new WatchService.WatchServiceClient(channel).Watch(request);
    }

    /// <summary>Reads the next message from the stream.</summary>
    public async Task<WatchResponse> ReadNextAsync()
    {
        using var timeout = new CancellationTokenSource(ReadTimeout);
        (await call.ResponseStream.MoveNext(timeout.Token)).Should().BeTrue("the stream is still open");
        return call.ResponseStream.Current;
    }

    public ValueTask DisposeAsync()
    {
        call.Dispose();
        channel.Dispose();
        return ValueTask.CompletedTask;
    }
}
