using System.Collections.Concurrent;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>
/// A cluster of real nodes that communicate over a <see cref="MemoryNetwork"/>, by default with the shipped timings.
/// A test can slow down each node's disk.
/// </summary>
internal sealed class MemoryCluster : IAsyncDisposable
{
    private readonly TestCluster cluster;
    private readonly ConcurrentDictionary<ulong, TimeSpan> writeDelays = new();

    // Set when the test ends, to release the writes that are still delayed.
    private readonly ManualResetEventSlim testEnded = new();

    public MemoryCluster(int size, int seed = 0, long snapshotInterval = 20_000, RaftTimings? timings = null)
    {
        Network = new MemoryNetwork(seed);
        cluster = new TestCluster(size, options => options with
        {
            Timings = timings ?? new RaftTimings(),
            SnapshotInterval = snapshotInterval,
            ConnectCallback = (peer, cancellationToken) => Network.ConnectAsync(options.Address.Port, peer.Port, cancellationToken),
            BeforeLogWrite = () => DelayWrite(options.NodeId),
        });
        foreach (var node in Nodes)
        {
            node.ListenerFactory = Network;
        }
    }

    public MemoryNetwork Network { get; }

    public ImmutableArray<TestNode> Nodes => cluster.Nodes;

    /// <summary>Whether any write has met its delay yet.</summary>
    public bool HasDelayedWrite { get; private set; }

    /// <summary>The last lines of each node's log, without debug messages.</summary>
    public string RecentLogs => string.Join('\n', Nodes.Select(node =>
        $"node {node.Options.NodeId}:\n{string.Join('\n', node.Log.Lines.Where(line => !line.StartsWith("Debug", StringComparison.Ordinal)).TakeLast(15))}"));

    /// <summary>Starts all nodes and waits until each has applied an initial write.</summary>
    public async Task StartAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StartAsync()));
        _ = await CommitAsync(Nodes, "first");
        await TestWait.UntilAsync(() => Nodes.All(node => node.State.Values.ContainsKey("first")));
    }

    public void SetWriteDelay(TestNode node, TimeSpan delay) => writeDelays[node.Options.NodeId] = delay;

    public void BlockTraffic(TestNode from, TestNode to) => Network.BlockTraffic(from.Options.Address.Port, to.Options.Address.Port);

    public void ResetConnections(TestNode from, TestNode to) =>
        Network.ResetConnections(from.Options.Address.Port, to.Options.Address.Port);

    /// <summary>Stops a node and closes its connections, as the kernel does when a process ends.</summary>
    public async Task KillAsync(TestNode node)
    {
        await node.StopAsync();
        foreach (var other in Nodes)
        {
            ResetConnections(node, other);
        }
    }

    /// <summary>Makes a node look suspended: its traffic is held back, but its connections are not refused.</summary>
    public void Isolate(TestNode node)
    {
        foreach (var other in Nodes)
        {
            BlockTraffic(node, other);
            BlockTraffic(other, node);
        }
    }

    /// <summary>
    /// Writes a key through whichever of the given nodes is the leader, and retries until the write is acknowledged.
    /// Returns that leader.
    /// </summary>
    /// <exception cref="TimeoutException">Nothing was acknowledged within <see cref="TestWait.Timeout"/>.</exception>
    public async Task<TestNode> CommitAsync(IReadOnlyCollection<TestNode> possibleLeaders, string key)
    {
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!timeout.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            if (possibleLeaders.FirstOrDefault(node => node.Raft.IsLeader) is { } leader && await leader.PutAsync(key, "1") is not null)
            {
                return leader;
            }
        }

        throw new TimeoutException($"the nodes with ids {string.Join(", ", possibleLeaders.Select(node => node.Options.NodeId))} did not commit the key '{key}'\n{RecentLogs}");
    }

    public async ValueTask DisposeAsync()
    {
        testEnded.Set();
        await cluster.DisposeAsync();
        testEnded.Dispose();
    }

    private void DelayWrite(ulong nodeId)
    {
        if (writeDelays.TryGetValue(nodeId, out var delay))
        {
            HasDelayedWrite = true;
            _ = testEnded.Wait(delay);
        }
    }
}
