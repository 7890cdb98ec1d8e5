using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>An in-process cluster. Each node has its own folder and port.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    // Generous timeouts for slow machines. A leader with only one follower left steps down when a single append is
    // late.
    public static readonly RaftTimings Timings = new()
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(2000),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(3000),
        HeartbeatInterval = TimeSpan.FromMilliseconds(200),
        WaitingLogInterval = TimeSpan.FromMilliseconds(200),
        ControlCallTimeout = TimeSpan.FromSeconds(5),
    };

    /// <summary>Timings under which a busy machine neither changes the leader nor makes a call time out.</summary>
    /// <remarks>A new cluster's first election and a transfer wait for no timer, so they stay quick.</remarks>
    public static readonly RaftTimings SteadyTimings = Timings with
    {
        ElectionTimeoutMin = TimeSpan.FromSeconds(30),
        ElectionTimeoutMax = TimeSpan.FromSeconds(40),
        HeartbeatInterval = TimeSpan.FromMilliseconds(100),
        ControlCallTimeout = TestWait.Timeout,
        KeepAlivePingInterval = TestWait.Timeout,
    };

    private readonly TestFolder folder = new();

    public TestCluster(int nodeCount, Func<ReplicationOptions, ReplicationOptions>? configure = null)
    {
        var members = CreateMembers(nodeCount);
        configure ??= options => options;
        Nodes = [.. members.Select(member => new TestNode(configure(new ReplicationOptions
        {
            DataDirectory = folder.Path,
            ClusterNumber = 7,
            NodeId = member.NodeId,
            InitialMembers = members,
            Timings = Timings,
        })))];
    }

    public ImmutableArray<TestNode> Nodes { get; }

    public TestNode Leader => Nodes.First(IsRunningLeader);

    public IEnumerable<TestNode> Followers => Nodes.Where(node => node.IsRunning && !IsRunningLeader(node));

    public static async Task<TestCluster> StartAsync(int nodeCount, Func<ReplicationOptions, ReplicationOptions>? configure = null)
    {
        var cluster = new TestCluster(nodeCount, configure);
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitForLeaderAsync();
        return cluster;
    }

    /// <summary>Starts a cluster with <see cref="SteadyTimings"/>.</summary>
    public static Task<TestCluster> StartSteadyAsync(int nodeCount) =>
        StartAsync(nodeCount, options => options with { Timings = SteadyTimings });

    /// <summary>
    /// Gives <see cref="SteadyTimings"/> to all nodes but the third, which a test will remove. A node that misses the
    /// commit of its removal asks about it only after its election timeout.
    /// </summary>
    public static ReplicationOptions SteadyExceptThird(ReplicationOptions options) =>
        options with { Timings = options.NodeId == 3 ? Timings : SteadyTimings };

    /// <summary>
    /// Waits until all running nodes agree on one leader and have the initial member list from the log.
    /// </summary>
    public async Task WaitForLeaderAsync() => await TestWait.UntilAsync(() =>
    {
        var runningNodes = Nodes.Where(node => node.IsRunning).ToList();
        return runningNodes.Count(node => node.Raft.IsLeader) == 1
            && runningNodes.All(node => node.Raft.Leader?.Identity == Leader.Raft.Local.Identity && node.Raft.Engine.Members.Count > 0)
            && runningNodes.All(node => node.Raft.Local.Members.Version > 0);
    });

    /// <summary>Disconnects a node from all other nodes in both directions, or reconnects it.</summary>
    public void SetIsolated(TestNode node, bool isIsolated)
    {
        node.Faults.ShouldDropAllCalls = isIsolated;
        foreach (var other in Nodes.Where(other => other != node))
        {
            other.Faults.BlockedCallerId = isIsolated ? node.Options.NodeId : 0;
        }
    }

    /// <summary>Waits until every running node has applied everything that the leader has committed.</summary>
    public async Task WaitUntilInSyncAsync() => await TestWait.UntilAsync(() =>
        Nodes.Where(node => node.IsRunning).Select(node => (node.Raft.AppliedIndex, node.Raft.CommitIndex, node.State.Hash)).Distinct().Count() == 1
        && Leader.Raft.AppliedIndex == Leader.Raft.LastIndex);

    public async Task PutKeysAsync(int count, string prefix = "key")
    {
        for (var i = 0; i < count; i++)
        {
            if (await Leader.PutAsync($"{prefix}{i}", $"{i}") is null)
            {
                var logs = Nodes.Select(node => $"node {node.Options.NodeId}:\n{string.Join('\n', node.Log.Lines.TakeLast(40))}");
                throw new InvalidOperationException($"{prefix}{i} was not acknowledged\n{string.Join('\n', logs)}");
            }
        }
    }

    /// <summary>
    /// Keeps writing until a condition holds. Use it to wait for something that happens only when an entry is applied.
    /// </summary>
    public async Task PutUntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string conditionText = "")
    {
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        for (var i = 0; !condition(); i++)
        {
            if (timeout.IsCancellationRequested)
            {
                throw new TimeoutException($"condition not met within {TestWait.Timeout}: {conditionText}");
            }

            await PutKeysAsync(1, $"until{i}-");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        folder.Dispose();
    }

    private static bool IsRunningLeader(TestNode node) => node.IsRunning && node.Raft.IsLeader;

    public static ImmutableArray<InitialMember> CreateMembers(int count) =>
        [.. FreePorts.Take(count).Select((port, i) => new InitialMember((ulong)(i + 1), PeerAddress.Parse($"localhost:{port}")))];
}
