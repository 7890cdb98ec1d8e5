using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Peer.V1;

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
        Hello = TimeSpan.FromSeconds(5),
    };

    private readonly TestFolder folder = new();

    public TestCluster(int size, Func<ReplicationOptions, ReplicationOptions>? adjust = null)
    {
        var members = NewMembers(size);
        adjust ??= options => options;
        Nodes = [.. members.Select(member => new TestNode(adjust(new ReplicationOptions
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

    public IEnumerable<TestNode> Followers => Nodes.Where(node => node.Runs && !IsRunningLeader(node));

    public static async Task<TestCluster> StartAsync(int size, Func<ReplicationOptions, ReplicationOptions>? adjust = null)
    {
        var cluster = new TestCluster(size, adjust);
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.ElectAsync();
        return cluster;
    }

    /// <summary>
    /// Makes the first node start an election now instead of waiting for a timeout, and waits for a leader.
    /// </summary>
    public async Task ElectAsync()
    {
        if (Nodes.Length > 1)
        {
            var first = Nodes[0];
            await Until.True(() => Nodes.All(node => node.Raft.Local.IsAdmitted));
            _ = await first.Connect().StandForElectionAsync(new StandForElectionRequest { Term = first.Raft.Term }, first.From(Nodes[1]));
        }

        await WaitForLeaderAsync();
    }

    /// <summary>
    /// Waits until all running nodes agree on one leader and have the initial member list from the log.
    /// </summary>
    public async Task WaitForLeaderAsync() => await Until.True(() =>
    {
        var running = Nodes.Where(node => node.Runs).ToList();
        return running.Count(node => node.Raft.IsLeader) == 1
            && running.All(node => node.Raft.Leader?.Identity == Leader.Raft.Local.Identity && node.Raft.Engine.Members.Count > 0)
            && running.All(node => node.Raft.Local.Members.Version > 0);
    });

    /// <summary>Cuts a node off from all others, in both directions, or connects it again.</summary>
    public void SetIsolated(TestNode node, bool isolated)
    {
        node.Faults.CutOff = isolated;
        foreach (var other in Nodes.Where(other => other != node))
        {
            other.Faults.CutOffFrom = isolated ? node.Options.NodeId : 0;
        }
    }

    /// <summary>Waits until every running node has applied everything that the leader has committed.</summary>
    public async Task WaitUntilInSyncAsync() => await Until.True(() =>
        Nodes.Where(node => node.Runs).Select(node => (node.Raft.AppliedIndex, node.Raft.CommitIndex, node.State.Hash)).Distinct().Count() == 1
        && Leader.Raft.AppliedIndex == Leader.Raft.LastIndex);

    public async Task PutAsync(int count, string prefix = "key")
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
    /// Keeps writing until a condition holds. Use it for effects that only an applied entry triggers.
    /// </summary>
    public async Task PutUntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string conditionText = "")
    {
        using var limit = new CancellationTokenSource(Until.Limit);
        for (var i = 0; !condition(); i++)
        {
            if (limit.IsCancellationRequested)
            {
                throw new TimeoutException($"condition not met within {Until.Limit}: {conditionText}");
            }

            await PutAsync(1, $"until{i}-");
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

    private static bool IsRunningLeader(TestNode node) => node.Runs && node.Raft.IsLeader;

    public static ImmutableArray<InitialMember> NewMembers(int count) =>
        [.. FreePorts.Take(count).Select((port, i) => new InitialMember((ulong)(i + 1), PeerAddress.Parse($"localhost:{port}")))];
}
