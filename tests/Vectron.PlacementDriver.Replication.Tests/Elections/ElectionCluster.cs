using System.Collections.Concurrent;
using System.Net.Sockets;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Network;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Elections;

/// <summary>A cluster whose ordinary election timers outlast the test, and whose early ones the test ends.</summary>
internal sealed class ElectionCluster : IAsyncDisposable
{
    public const int StoodEarly = 2220;
    public const int StoodFirst = 2221;
    public const int KeptTimer = 2222;

    public static readonly RaftTimings Timings = new()
    {
        ElectionTimeoutMin = TestWait.Timeout * 1.5,
        ElectionTimeoutMax = TestWait.Timeout * 2,
        HeartbeatInterval = TimeSpan.FromMilliseconds(55),
        ControlCallTimeout = TestWait.Timeout,
        KeepAlivePingInterval = TestWait.Timeout,
    };

    private readonly ConcurrentDictionary<(int From, int To), Func<Task>> connectFaults = new();

    private ElectionCluster(int size)
    {
        Memory = new MemoryCluster(size, timings: Timings);
        Memory.Network.BeforeConnect = (from, to) =>
            connectFaults.TryGetValue((from, to), out var fault) ? fault() : Task.CompletedTask;
        foreach (var node in Memory.Nodes)
        {
            node.Time = new TurnClock(Timings.HeartbeatInterval);
        }
    }

    public MemoryCluster Memory { get; }

    /// <summary>The leader of term 1.</summary>
    public TestNode Leader => Memory.Nodes[0];

    /// <summary>The followers of term 1, in the order of their ids.</summary>
    public TestNode[] Followers => [.. Memory.Nodes.Skip(1)];

    public static async Task<ElectionCluster> StartAsync(int size)
    {
        var cluster = new ElectionCluster(size);
        await cluster.Memory.StartAsync();
        await TestWait.UntilAsync(() => cluster.Memory.Nodes.All(node => node.Raft.Local.Members.Version > 0));
        await cluster.WriteToAllAsync("before");
        foreach (var node in cluster.Memory.Nodes)
        {
            GetClock(node).IsHolding = true;
        }

        return cluster;
    }

    public static TurnClock GetClock(TestNode node) => (TurnClock)node.Time;

    public static int CountEvents(TestNode node, int eventId) =>
        node.Log.Lines.Count(line => line.Split(' ')[1] == $"{eventId}");

    /// <summary>Waits until the nodes have seen the refusal and wait for their turns.</summary>
    public static Task WaitForRefusalAsync(params TestNode[] nodes) =>
        TestWait.UntilAsync(() => nodes.All(node => GetClock(node).Turn is not null));

    /// <summary>Gives a node its turn, and returns whether it stood.</summary>
    public static async Task<bool> TakeTurnAsync(TestNode node)
    {
        await WaitForRefusalAsync(node);
        var (stood, kept) = (CountEvents(node, StoodEarly), CountEvents(node, KeptTimer));
        GetClock(node).EndWait();
        await TestWait.UntilAsync(() => CountEvents(node, StoodEarly) > stood || CountEvents(node, KeptTimer) > kept);
        return CountEvents(node, StoodEarly) > stood;
    }

    /// <summary>Lets a node stand, and waits until it has lost the pre-vote.</summary>
    public static async Task StandAndLoseAsync(TestNode node)
    {
        (await TakeTurnAsync(node)).Should().BeTrue();

        // DotNext forgets the leader when the pre-vote is over.
        await TestWait.UntilAsync(() => node.Raft.Leader is null || node.Raft.Term > 1);
        node.Raft.Term.Should().Be(1);
    }

    /// <summary>Whether a node would grant the pre-vote of an up-to-date candidate.</summary>
    public static async Task<bool> WouldVoteAsync(TestNode voter, TestNode candidate)
    {
        var peer = candidate.Raft.Engine.Members.Single(member => member.Identity.NodeId == voter.Options.NodeId);
        var request = candidate.Raft.Engine.CreateVoteRequest(term: 1, voter.Raft.LastIndex, lastTerm: 1);
        var response = await peer.Channel!.PreVoteAsync(request, TestWait.Timeout, CancellationToken.None);
        return response.Outcome == PreVoteOutcome.Accepted;
    }

    public async Task WriteToAllAsync(string key)
    {
        TestNode[] running = [.. Memory.Nodes.Where(node => node.IsRunning)];
        _ = await Memory.CommitAsync(running, key);
        await TestWait.UntilAsync(() => running.All(node => node.State.Values.ContainsKey(key)));
    }

    public void BeforeConnect(TestNode from, TestNode to, Func<Task> fault) =>
        connectFaults[(from.Options.Address.Port, to.Options.Address.Port)] = fault;

    /// <summary>Makes a follower's new connections to the leader fail.</summary>
    public void Reject(TestNode follower, SocketError error = SocketError.ConnectionRefused) =>
        BeforeConnect(follower, Leader, () => Task.FromException(new SocketException((int)error)));

    /// <summary>Resets the leader's stream to a follower. The leader reconnects once the stall is released.</summary>
    public Stall ResetStream(TestNode follower)
    {
        var reconnection = new Stall();
        BeforeConnect(Leader, follower, reconnection.WaitAsync);
        Memory.ResetConnections(Leader, follower);
        return reconnection;
    }

    public ValueTask DisposeAsync() => Memory.DisposeAsync();
}
