using System.Collections.Concurrent;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>Clients that register workers and create collections, and remember what was acknowledged.</summary>
internal sealed class RecordingLoad : IAsyncDisposable
{
    private const int ClientCount = 3;
    private const int LiveWorkerCount = 5;
    private const int WritesPerCollection = 3;

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentQueue<string> acknowledged = [];
    private readonly CancellationTokenSource stopSource = new();
    private readonly Task clients;
    private int lastNumber;

    /// <param name="node">The node that gets the writes at first.</param>
    public RecordingLoad(DriverProcess node)
    {
        Node = node;
        clients = Task.WhenAll(Enumerable.Range(0, ClientCount).Select(_ => RunClientAsync()));
    }

    /// <summary>The node that gets the writes.</summary>
    public DriverProcess Node { get; set; }

    /// <summary>The acknowledged writes, named as in <see cref="ClusterContents"/>.</summary>
    public IReadOnlyCollection<string> Acknowledged => acknowledged;

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await clients;
        stopSource.Dispose();
    }

    private async Task RunClientAsync()
    {
        using var timer = new PeriodicTimer(WriteInterval);
        while (!stopSource.IsCancellationRequested && await timer.WaitForNextTickAsync())
        {
            var number = Interlocked.Increment(ref lastNumber);
            try
            {
                var isCollection = number > LiveWorkerCount && number % WritesPerCollection == 0;
                await (isCollection ? CreateCollectionAsync(number) : RegisterWorkerAsync(number));
            }
            catch (RpcException)
            {
                // The write was refused, or its outcome is unknown. Either way, nothing was promised.
            }
        }
    }

    private async Task CreateCollectionAsync(int number)
    {
        var request = new CreateCollectionRequest { Name = $"load-{number}", Dimension = 4, Distance = "cosine" };
        await Node.Client.CreateCollectionAsync(request, cancellationToken: stopSource.Token);
        acknowledged.Enqueue(ClusterContents.NameCollection(request.Name));
    }

    // Only the first workers send a heartbeat, so the shards go to them.
    private async Task RegisterWorkerAsync(int number)
    {
        var request = new RegisterWorkerRequest
        {
            GrpcAddress = $"load-{number}.invalid:9090",
            RaftAddress = $"load-{number}.invalid:9191",
            Zone = $"zone-{number % 3}",
        };
        var response = await Node.Client.RegisterWorkerAsync(request, cancellationToken: stopSource.Token);
        acknowledged.Enqueue(ClusterContents.NameWorker(request.GrpcAddress));
        if (number <= LiveWorkerCount)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = response.WorkerId };
            await Node.Client.HeartbeatAsync(heartbeat, cancellationToken: stopSource.Token);
        }
    }
}
