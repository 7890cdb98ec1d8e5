using System.Collections.Concurrent;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>Real nodes with the default timings on a <see cref="MemoryNetwork"/>, with disks that can be slowed down.</summary>
internal sealed class MemoryCluster : IAsyncDisposable
{
    private readonly TestCluster cluster;
    private readonly ConcurrentDictionary<ulong, TimeSpan> writeTimes = new();

    // Cuts slow writes short when the test ends.
    private readonly ManualResetEventSlim testEnded = new();

    // A slow write blocks its thread, and here the nodes share one pool.
    static MemoryCluster() => ThreadPool.SetMinThreads(32, 32);

    public MemoryCluster(int size, int seed = 0, long snapshotInterval = 20_000)
    {
        Network = new MemoryNetwork(seed);
        cluster = new TestCluster(size, options => options with
        {
            Timings = new RaftTimings(),
            SnapshotInterval = snapshotInterval,
            Dial = (peer, cancellationToken) => Network.DialAsync(options.Address.Port, peer.Port, cancellationToken),
            BeforeLogWrite = () => testEnded.Wait(writeTimes.GetValueOrDefault(options.NodeId)),
        });
        foreach (var node in Nodes)
        {
            node.Listeners = Network;
        }
    }

    public MemoryNetwork Network { get; }

    public ImmutableArray<TestNode> Nodes => cluster.Nodes;

    /// <summary>The last lines of each node's log, without debug messages.</summary>
    public string Logs => string.Join('\n', Nodes.Select(node =>
        $"node {node.Options.NodeId}:\n{string.Join('\n', node.Log.Lines.Where(line => !line.StartsWith("Debug", StringComparison.Ordinal)).TakeLast(15))}"));

    /// <summary>Starts all nodes and waits until each has the first write.</summary>
    public async Task StartAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StartAsync()));
        _ = await CommitAsync(Nodes, "first");
        await Until.True(() => Nodes.All(node => node.State.Values.ContainsKey("first")));
    }

    public void SetWriteTime(TestNode node, TimeSpan time) => writeTimes[node.Options.NodeId] = time;

    public void Cut(TestNode from, TestNode to) => Network.Cut(from.Options.Address.Port, to.Options.Address.Port);

    /// <summary>Makes a node look suspended: its traffic is held back, but its connections are not refused.</summary>
    public void Isolate(TestNode node)
    {
        foreach (var other in Nodes)
        {
            Cut(node, other);
            Cut(other, node);
        }
    }

    /// <summary>
    /// Writes a key through the current leader among these nodes, retrying until it is acknowledged. Returns that
    /// leader.
    /// </summary>
    /// <exception cref="TimeoutException">Nothing was acknowledged within <see cref="Until.Limit"/>.</exception>
    public async Task<TestNode> CommitAsync(IReadOnlyCollection<TestNode> candidates, string key)
    {
        using var limit = new CancellationTokenSource(Until.Limit);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!limit.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            if (candidates.FirstOrDefault(node => node.Raft.IsLeader) is { } leader && await leader.PutAsync(key, "1") is not null)
            {
                return leader;
            }
        }

        throw new TimeoutException($"nodes {string.Join(", ", candidates.Select(node => node.Options.NodeId))} did not commit {key}\n{Logs}");
    }

    public async ValueTask DisposeAsync()
    {
        testEnded.Set();
        await cluster.DisposeAsync();
        testEnded.Dispose();
    }
}
