using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>A watch over a real connection.</summary>
internal sealed class WatchStream : IAsyncDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(30);

    private readonly GrpcChannel channel;
    private readonly AsyncServerStreamingCall<WatchResponse> call;

    public WatchStream(Uri server, WatchRequest request)
    {
        channel = GrpcChannel.ForAddress(server);
        call = new WatchService.WatchServiceClient(channel).Watch(request);
    }

    /// <summary>The next message.</summary>
    public async Task<WatchResponse> NextAsync()
    {
        using var timeout = new CancellationTokenSource(WaitLimit);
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
