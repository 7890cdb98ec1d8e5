using System.Collections.Concurrent;
using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>
/// Creates and lists collections through all nodes at once, and records when each write was acknowledged. Every list
/// must contain all collections that were acknowledged before the list was requested.
/// </summary>
/// <param name="cluster">The nodes to call.</param>
/// <param name="pause">How long each client pauses between its calls. By default, the clients load the nodes fully.</param>
public sealed class ReadWriteWorkload(ProcessCluster cluster, TimeSpan pause = default) : IAsyncDisposable
{
    private const int WritersPerNode = 2;
    private const int MaxWritesPerWriter = 2_000;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource stopping = new();
    private readonly ConcurrentDictionary<string, long> acknowledgedTimestamps = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> violations = [];
    private readonly List<Task> clients = [];
    private int readCount;

    /// <summary>The names of the collections whose creation was acknowledged.</summary>
    public ICollection<string> AcknowledgedCollections => acknowledgedTimestamps.Keys;

    /// <summary>One message for each list response that lacked an acknowledged collection.</summary>
    public IReadOnlyCollection<string> Violations => violations;

    /// <summary>The number of list responses that were checked.</summary>
    public int ReadCount => readCount;

    public void Start()
    {
        foreach (var node in cluster.Nodes)
        {
            for (var writer = 0; writer < WritersPerNode; writer++)
            {
                var name = $"n{node.NodeId}-w{writer}";
                clients.Add(Task.Run(() => RunWriterAsync(node, name)));
            }

            clients.Add(Task.Run(() => RunReaderAsync(node)));
        }
    }

    /// <summary>Waits until the given number of additional writes is acknowledged.</summary>
    public Task WaitForMoreWritesAsync(int count)
    {
        var target = acknowledgedTimestamps.Count + count;
        return Eventually.TrueAsync(
            () => Task.FromResult(acknowledgedTimestamps.Count >= target),
            () => $"{target} writes should be acknowledged, but only {acknowledgedTimestamps.Count} were");
    }

    /// <summary>Returns the longest gap between acknowledgements since a point in time.</summary>
    /// <param name="timestamp">A value from <see cref="Stopwatch.GetTimestamp"/>.</param>
    public TimeSpan GetLongestGapSince(long timestamp)
    {
        var timestamps = acknowledgedTimestamps.Values.Where(acknowledgedAt => acknowledgedAt >= timestamp).Prepend(timestamp).Order().ToArray();
        return timestamps.Zip(timestamps.Skip(1), Stopwatch.GetElapsedTime).Max();
    }

    public async Task StopAsync()
    {
        await stopping.CancelAsync();
        await Task.WhenAll(clients);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopping.Dispose();
    }

    private async Task RunWriterAsync(DriverProcess node, string prefix)
    {
        var written = 0;
        for (var i = 0; written < MaxWritesPerWriter && !stopping.IsCancellationRequested; i++)
        {
            var name = $"{prefix}-{i}";
            try
            {
                await node.Client.CreateCollectionAsync(
                    new CreateCollectionRequest { Name = name, Dimension = 4 }, deadline: DateTime.UtcNow + CallTimeout);
                acknowledgedTimestamps.TryAdd(name, Stopwatch.GetTimestamp());
                written++;
                await Task.Delay(pause);
            }
            catch (RpcException error)
            {
                await BackOffAsync(error);
            }
        }
    }

    private async Task RunReaderAsync(DriverProcess node)
    {
        while (!stopping.IsCancellationRequested)
        {
            string[] acknowledgedBeforeRead = [.. acknowledgedTimestamps.Keys];
            try
            {
                var response = await node.Client.ListCollectionsAsync(
                    new ListCollectionsRequest(), deadline: DateTime.UtcNow + CallTimeout);
                var missing = acknowledgedBeforeRead.Except(response.Collections, StringComparer.Ordinal).ToArray();
                if (missing.Length > 0)
                {
                    violations.Enqueue($"node {node.NodeId} did not list {string.Join(", ", missing)}");
                }

                Interlocked.Increment(ref readCount);
                await Task.Delay(pause);
            }
            catch (RpcException error)
            {
                await BackOffAsync(error);
            }
        }
    }

    // Pauses before a retry, so that a client does not spin while its node is down.
    private async Task BackOffAsync(RpcException error)
    {
        // The gRPC client reports a broken connection as INTERNAL, with the cause attached.
        if (error.StatusCode != StatusCode.Internal || error.Status.DebugException is null)
        {
            error.StatusCode.Should().BeOneOf(
                StatusCode.Unavailable, StatusCode.DeadlineExceeded, StatusCode.Cancelled, StatusCode.AlreadyExists);
        }

        using var timer = new PeriodicTimer(pause + TimeSpan.FromMilliseconds(20));
        await timer.WaitForNextTickAsync();
    }
}
