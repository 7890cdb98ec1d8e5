using System.Collections.Concurrent;
using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// Creates and lists collections through all nodes at once, and records when each write was acknowledged. Every list
/// must contain all collections that were acknowledged before the list was requested.
/// </summary>
internal sealed class AcknowledgedWrites(ProcessCluster cluster) : IAsyncDisposable
{
    private const int WritersPerNode = 2;
    private const int MaxWritesPerWriter = 2_000;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource stopping = new();
    private readonly ConcurrentDictionary<string, long> acknowledged = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> violations = [];
    private readonly List<Task> clients = [];
    private int reads;

    /// <summary>Names whose creation was acknowledged.</summary>
    public ICollection<string> Acknowledged => acknowledged.Keys;

    /// <summary>Answers that missed an acknowledged collection.</summary>
    public IReadOnlyCollection<string> Violations => violations;

    /// <summary>The number of lists that were checked.</summary>
    public int Reads => reads;

    public void Start()
    {
        foreach (var node in cluster.Nodes)
        {
            for (var writer = 0; writer < WritersPerNode; writer++)
            {
                var name = $"n{node.NodeId}-w{writer}";
                clients.Add(Task.Run(() => WriteAsync(node, name)));
            }

            clients.Add(Task.Run(() => ReadAsync(node)));
        }
    }

    /// <summary>Waits until this many more writes were acknowledged.</summary>
    public Task WaitForMoreAsync(int count)
    {
        var target = acknowledged.Count + count;
        return Eventually.TrueAsync(
            () => Task.FromResult(acknowledged.Count >= target),
            () => $"{target} writes should be acknowledged, but only {acknowledged.Count} were");
    }

    /// <summary>The longest gap between acknowledgements since a point in time.</summary>
    /// <param name="timestamp">A value from <see cref="Stopwatch.GetTimestamp"/>.</param>
    public TimeSpan LongestGapSince(long timestamp)
    {
        var timestamps = acknowledged.Values.Where(acknowledgedAt => acknowledgedAt >= timestamp).Prepend(timestamp).Order().ToArray();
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

    private async Task WriteAsync(DriverProcess node, string prefix)
    {
        var written = 0;
        for (var i = 0; written < MaxWritesPerWriter && !stopping.IsCancellationRequested; i++)
        {
            var name = $"{prefix}-{i}";
            try
            {
                await node.Client.CreateCollectionAsync(
                    new CreateCollectionRequest { Name = name, Dimension = 4 }, deadline: DateTime.UtcNow + CallTimeout);
                acknowledged.TryAdd(name, Stopwatch.GetTimestamp());
                written++;
            }
            catch (RpcException error)
            {
                await BackOffAsync(error);
            }
        }
    }

    private async Task ReadAsync(DriverProcess node)
    {
        while (!stopping.IsCancellationRequested)
        {
            string[] before = [.. acknowledged.Keys];
            try
            {
                var answer = await node.Client.ListCollectionsAsync(
                    new ListCollectionsRequest(), deadline: DateTime.UtcNow + CallTimeout);
                var missing = before.Except(answer.Collections, StringComparer.Ordinal).ToArray();
                if (missing.Length > 0)
                {
                    violations.Enqueue($"node {node.NodeId} missed {string.Join(", ", missing)}");
                }

                Interlocked.Increment(ref reads);
            }
            catch (RpcException error)
            {
                await BackOffAsync(error);
            }
        }
    }

    // Pauses before a retry, so that a client does not spin while its node is down.
    private static async Task BackOffAsync(RpcException error)
    {
        // The gRPC client reports a broken connection as INTERNAL, with the cause attached.
        if (error.StatusCode != StatusCode.Internal || error.Status.DebugException is null)
        {
            error.StatusCode.Should().BeOneOf(
                StatusCode.Unavailable, StatusCode.DeadlineExceeded, StatusCode.Cancelled, StatusCode.AlreadyExists);
        }

        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        await timer.WaitForNextTickAsync();
    }
}
