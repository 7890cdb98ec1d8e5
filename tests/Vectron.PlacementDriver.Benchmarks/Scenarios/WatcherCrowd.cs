using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Clients that watch one node's routes, each on its own connection.</summary>
internal sealed class WatcherCrowd : IAsyncDisposable
{
    /// <summary>The host of the worker whose address changes.</summary>
    public const string MovingHost = "127.0.0.9";

    private readonly CancellationTokenSource stop;
    private readonly string[] lastSeenAddresses;
    private readonly Task[] watching;
    private int pictures;
    private long messages;

    private WatcherCrowd(string address, int count, CancellationToken cancellationToken)
    {
        stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        lastSeenAddresses = new string[count];
        watching = [.. Enumerable.Range(0, count).Select(number => WatchAsync(address, number))];
    }

    /// <summary>The number of messages that all clients have received.</summary>
    public long Messages => Volatile.Read(ref messages);

    /// <summary>Starts the clients and waits until each has received the full state.</summary>
    public static async Task<WatcherCrowd> StartAsync(string address, int count, CancellationToken cancellationToken)
    {
        var crowd = new WatcherCrowd(address, count, cancellationToken);
        await Eventually.TrueAsync(
            () =>
            {
                crowd.ThrowIfAnyWatchEnded();
                return Task.FromResult(Volatile.Read(ref crowd.pictures) == count);
            },
            () => $"all watchers should have the full state, but only {crowd.pictures} do");
        return crowd;
    }

    /// <summary>Waits until each client has received the moving worker's address.</summary>
    public Task WaitForAsync(string moved) => Eventually.TrueAsync(
        () =>
        {
            ThrowIfAnyWatchEnded();
            return Task.FromResult(lastSeenAddresses.All(seen => Volatile.Read(ref seen) == moved));
        },
        () => $"{lastSeenAddresses.Count(seen => seen != moved)} watchers did not receive the address {moved}");

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await Task.WhenAll(watching);
        stop.Dispose();
    }

    private void ThrowIfAnyWatchEnded()
    {
        if (watching.FirstOrDefault(watcher => watcher.IsCompleted) is { } ended)
        {
            throw new InvalidOperationException("a watch ended", ended.Exception);
        }
    }

    private async Task WatchAsync(string address, int number)
    {
        using var channel = GrpcChannel.ForAddress($"http://{address}", new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler(),
            DisposeHttpClient = true,
        });
        using var watch = new WatchService.WatchServiceClient(channel).Watch(
            new WatchRequest { Kind = WatchKind.Routes }, cancellationToken: CancellationToken.None);
        try
        {
            while (await watch.ResponseStream.MoveNext(stop.Token))
            {
                var answer = watch.ResponseStream.Current;
                Interlocked.Increment(ref messages);
                if (answer.State?.Workers.FirstOrDefault(worker => worker.GrpcAddress.StartsWith(MovingHost, StringComparison.Ordinal)) is { } moved)
                {
                    Volatile.Write(ref lastSeenAddresses[number], moved.GrpcAddress);
                }

                if (answer is { Step: WatchStep.Picture, Last: true })
                {
                    Interlocked.Increment(ref pictures);
                }
            }
        }
        catch (Exception exception) when (stop.IsCancellationRequested && exception is RpcException or OperationCanceledException)
        {
            // The clients were disposed.
        }
    }
}
