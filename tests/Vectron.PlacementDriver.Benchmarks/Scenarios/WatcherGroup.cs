using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Clients that watch one node's routes, each on its own connection.</summary>
internal sealed class WatcherGroup : IAsyncDisposable
{
    /// <summary>The IP address of the worker whose port the benchmark keeps changing.</summary>
    public const string ChangingWorkerHost = "127.0.0.9";

    private readonly CancellationTokenSource stopSource;
    private readonly string[] lastSeenAddresses;
    private readonly Task[] watchTasks;
    private int fullStateCount;
    private long messageCount;

    private WatcherGroup(string address, int count, CancellationToken cancellationToken)
    {
        stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        lastSeenAddresses = new string[count];
        watchTasks = [.. Enumerable.Range(0, count).Select(clientIndex => WatchAsync(address, clientIndex))];
    }

    /// <summary>The number of messages that all clients have received.</summary>
    public long MessageCount => Volatile.Read(ref messageCount);

    /// <summary>Starts the clients and waits until each has received the full state.</summary>
    public static async Task<WatcherGroup> StartAsync(string address, int count, CancellationToken cancellationToken)
    {
        var watchers = new WatcherGroup(address, count, cancellationToken);
        await Eventually.TrueAsync(
            () =>
            {
                watchers.ThrowIfAnyWatchEnded();
                return Task.FromResult(Volatile.Read(ref watchers.fullStateCount) == count);
            },
            () => $"all watchers should have the full state, but only {watchers.fullStateCount} do");
        return watchers;
    }

    /// <summary>Waits until each client has received the worker's new address.</summary>
    public Task WaitForAddressAsync(string expectedAddress) => Eventually.TrueAsync(
        () =>
        {
            ThrowIfAnyWatchEnded();
            return Task.FromResult(lastSeenAddresses.All(seen => Volatile.Read(ref seen) == expectedAddress));
        },
        () => $"{lastSeenAddresses.Count(seen => seen != expectedAddress)} watchers did not receive the address {expectedAddress}");

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await Task.WhenAll(watchTasks);
        stopSource.Dispose();
    }

    private void ThrowIfAnyWatchEnded()
    {
        if (watchTasks.FirstOrDefault(watcher => watcher.IsCompleted) is { } ended)
        {
            throw new InvalidOperationException("a watch ended unexpectedly", ended.Exception);
        }
    }

    private async Task WatchAsync(string address, int clientIndex)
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
            while (await watch.ResponseStream.MoveNext(stopSource.Token))
            {
                var response = watch.ResponseStream.Current;
                Interlocked.Increment(ref messageCount);
                if (response.State?.Workers.FirstOrDefault(worker => worker.GrpcAddress.StartsWith(ChangingWorkerHost, StringComparison.Ordinal)) is { } changedWorker)
                {
                    Volatile.Write(ref lastSeenAddresses[clientIndex], changedWorker.GrpcAddress);
                }

                if (response is { Step: WatchStep.Picture, Last: true })
                {
                    Interlocked.Increment(ref fullStateCount);
                }
            }
        }
        catch (Exception exception) when (stopSource.IsCancellationRequested && exception is RpcException or OperationCanceledException)
        {
            // The clients were disposed.
        }
    }
}
