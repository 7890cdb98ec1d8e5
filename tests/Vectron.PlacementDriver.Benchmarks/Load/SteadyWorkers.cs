using System.Diagnostics;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;
using PlacementClient = Vectron.PlacementDriver.Protocol.V1.PlacementService.PlacementServiceClient;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>Fake workers that each hold about one replica, and send heartbeats that change nothing.</summary>
internal sealed class SteadyWorkers : IAsyncDisposable
{
    /// <summary>The time between two heartbeats of a worker.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    private const int CollectionCount = 4;
    private const int MaxEnrollAttempts = 10;

    // Without a limit, a load generator that has fallen behind spends all its time on calls that expire before they
    // are sent.
    private const int MaxHeartbeatsInFlight = 1_500;

    private static readonly TimeSpan SendInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan EnrollTimeout = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource stop = new();
    private readonly Task sending;
    private int answeredCount;
    private int failedCount;

    private SteadyWorkers(Worker[] workers) => sending = SendHeartbeatsAsync(workers);

    /// <summary>The number of heartbeats that have succeeded.</summary>
    public int AnsweredCount => Volatile.Read(ref answeredCount);

    /// <summary>The number of heartbeats that have failed, or were too late to be sent.</summary>
    public int FailedCount => Volatile.Read(ref failedCount);

    /// <summary>The flags that the nodes need for this number of workers.</summary>
    public static string[] GetNodeArguments(int workerCount) =>
    [
        "-shards-per-collection", Math.Max(1, workerCount / 3 / CollectionCount).ToString(CultureInfo.InvariantCulture),
        "-first-routes-wait", "0s",
    ];

    /// <summary>The raft address of the worker that uses the client with this index.</summary>
    public static string GetRaftAddress(int index) => $"worker-{index}.example.com:9191";

    /// <summary>Registers a worker through each client, creates collections, and starts the heartbeats.</summary>
    public static async Task<SteadyWorkers> StartAsync(
        DriverProcess node,
        IReadOnlyList<PlacementClient> clients,
        int concurrentCalls,
        CancellationToken cancellationToken)
    {
        // Turn off moves. These fake workers run only their initial replicas and would never start a new one.
        foreach (var kind in (string[])["rebalance", "leader-balance"])
        {
            await node.OperationsClient.PauseSchedulingAsync(
                new PauseSchedulingRequest { Kind = kind, Reason = "benchmark" }, cancellationToken: cancellationToken);
        }

        var workers = new Worker[clients.Count];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = concurrentCalls,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, clients.Count, options, async (i, token) =>
            workers[i] = await EnrollWithRetriesAsync(clients[i], i, token));
        await CreateCollectionsAsync(node.Client, workers, cancellationToken);
        return new SteadyWorkers(workers);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await sending;
        stop.Dispose();
    }

    // The burst of new connections can make a proxy mark its nodes down for a moment.
    private static async Task<Worker> EnrollWithRetriesAsync(
        PlacementClient client, int index, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await EnrollAsync(client, index, cancellationToken);
            }
            catch (RpcException) when (attempt < MaxEnrollAttempts)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            }
        }
    }

    private static async Task<Worker> EnrollAsync(
        PlacementClient client, int index, CancellationToken cancellationToken)
    {
        var request = new RegisterWorkerRequest
        {
            GrpcAddress = $"worker-{index}.example.com:9090",
            RaftAddress = GetRaftAddress(index),
        };
        var options = new CallOptions(deadline: DateTime.UtcNow + EnrollTimeout, cancellationToken: cancellationToken);
        var registered = await client.RegisterWorkerAsync(request, options);
        var heartbeat = new HeartbeatRequest { WorkerId = registered.WorkerId };
        await client.HeartbeatAsync(heartbeat, options);
        return new Worker(client, heartbeat);
    }

    // Also makes each worker's heartbeat report its running shards and their leaders.
    private static async Task CreateCollectionsAsync(
        PlacementClient client, Worker[] workers, CancellationToken cancellationToken)
    {
        var heartbeats = workers.Select(worker => worker.Heartbeat)
            .ToDictionary(heartbeat => ulong.Parse(heartbeat.WorkerId, CultureInfo.InvariantCulture));
        for (var i = 0; i < CollectionCount; i++)
        {
            var name = $"docs-{i}";
            await client.CreateCollectionAsync(
                new CreateCollectionRequest { Name = name, Dimension = 4 }, cancellationToken: cancellationToken);
            var status = await client.GetCollectionStatusAsync(
                new GetCollectionStatusRequest { Name = name }, cancellationToken: cancellationToken);
            foreach (var shard in status.Shards)
            {
                var leader = new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.Replicas[0] };
                foreach (var replica in shard.Replicas)
                {
                    heartbeats[replica].RunningShards.Add(shard.ShardId);
                    heartbeats[replica].ShardLeaderInfo.Add(leader);
                }
            }
        }
    }

    // Sends heartbeats at a constant rate.
    private async Task SendHeartbeatsAsync(Worker[] workers)
    {
        using var timer = new PeriodicTimer(SendInterval);
        var stopwatch = Stopwatch.StartNew();
        var sentCount = 0L;
        var inFlight = new Queue<Task>();
        try
        {
            while (await timer.WaitForNextTickAsync(stop.Token))
            {
                for (var dueCount = GetDueCount(); sentCount < dueCount; sentCount++)
                {
                    if (inFlight.Count == MaxHeartbeatsInFlight)
                    {
                        await inFlight.Dequeue().WaitAsync(stop.Token);
                    }

                    if (GetDueCount() - sentCount > workers.Length)
                    {
                        // This heartbeat is so late that the worker's next one is already due.
                        Interlocked.Increment(ref failedCount);
                        continue;
                    }

                    inFlight.Enqueue(SendHeartbeatAsync(workers[sentCount % workers.Length]));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The measurement is over.
        }

        long GetDueCount() => (long)(stopwatch.Elapsed / HeartbeatInterval * workers.Length);
    }

    private async Task SendHeartbeatAsync(Worker worker)
    {
        try
        {
            var deadline = DateTime.UtcNow + HeartbeatInterval;
            var response = await worker.Client.HeartbeatAsync(worker.Heartbeat, deadline: deadline);
            Interlocked.Increment(ref response.Ok ? ref answeredCount : ref failedCount);
        }
        catch (RpcException)
        {
            Interlocked.Increment(ref failedCount);
        }
    }

    private sealed record Worker(PlacementClient Client, HeartbeatRequest Heartbeat);
}
