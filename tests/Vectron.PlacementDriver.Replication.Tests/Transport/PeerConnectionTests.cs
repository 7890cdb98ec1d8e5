using System.Net;
using System.Net.Sockets;
using System.Text;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>
/// Tests calls between nodes when the peer hangs, or when the caller's buffer is overwritten during the call.
/// </summary>
public sealed class PeerConnectionTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Call_ToAnUnresponsivePeer_FailsWhenTheKeepAlivePingTimesOut()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var unresponsiveListener = new TcpListener(IPAddress.Loopback, 0);
        unresponsiveListener.Start();
        var port = ((IPEndPoint)unresponsiveListener.LocalEndpoint).Port;
        var acceptTask = unresponsiveListener.AcceptTcpClientAsync();
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        var call = () => channel.ReadIndexAsync(term: 1, TimeSpan.FromDays(1), CancellationToken.None).WaitAsync(TestWait.Timeout);

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.Internal);
        using var connection = await acceptTask;
        connection.Available.Should().BePositive("the call had reached the peer");
    }

    [Fact]
    public async Task Call_ToAClosedPort_IsClassifiedAsUnsent()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var port = FreePorts.Take();
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        var call = () => channel.ReadIndexAsync(1, TimeSpan.FromSeconds(10), CancellationToken.None).WaitAsync(TestWait.Timeout);

        var failure = (await call.Should().ThrowAsync<RpcException>()).Which;
        PeerCallFailure.IsUnsent(failure).Should().BeTrue($"{failure.Status} {failure.Status.DebugException?.GetType()}");
    }

    [LinuxFact("expects a full backlog to drop connections silently")]
    [Trait("Category", "Long")]
    public async Task Call_WhoseConnectionTimesOut_IsClassifiedAsUnsent()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var fullListener = new TcpListener(IPAddress.Loopback, 0);
        fullListener.Start(backlog: 0);
        var address = (IPEndPoint)fullListener.LocalEndpoint;
        using var queuedClient = new TcpClient();
        await queuedClient.ConnectAsync(address); // Fills the listener's backlog.
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{address.Port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        var call = () => channel.ReadIndexAsync(1, TimeSpan.FromDays(1), CancellationToken.None).WaitAsync(TestWait.Timeout);

        var failure = (await call.Should().ThrowAsync<RpcException>()).Which;
        PeerCallFailure.IsUnsent(failure).Should().BeTrue($"{failure.Status} {failure.Status.DebugException?.GetType()}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Calls_ToAPeerThatClosesEveryConnection_NeverHang()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var closeLoop = Task.Run(async () =>
        {
            // Close each connection at once, like a proxy whose target is down.
            for (var i = 0; i < 5_000; i++)
            {
                (await listener.AcceptTcpClientAsync()).Dispose();
            }
        });
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{((IPEndPoint)listener.LocalEndpoint).Port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            while (!closeLoop.IsCompleted)
            {
                var call = () => channel.ReadIndexAsync(1, TimeSpan.FromDays(1), CancellationToken.None).WaitAsync(TestWait.Timeout);
                (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.Internal);
            }
        })));
    }

    [Fact]
    public async Task Hello_CancelledByTheCaller_ThrowsOperationCanceled()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var unresponsiveListener = new TcpListener(IPAddress.Loopback, 0);
        unresponsiveListener.Start();
        var address = PeerAddress.Parse($"127.0.0.1:{((IPEndPoint)unresponsiveListener.LocalEndpoint).Port}");
        var helloClient = new PeerHelloClient(cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();

        var helloCall = helloClient.SendHelloAsync(2, address, isEmpty: false, cancellation.Token);
        using var connection = await unresponsiveListener.AcceptTcpClientAsync();
        await cancellation.CancelAsync();

        await FluentActions.Awaiting(() => helloCall.WaitAsync(TestWait.Timeout)).Should().ThrowAsync<OperationCanceledException>();
    }

    [Fact]
    public async Task AppendEntries_WhenTheBufferChangesDuringTheCall_SendsTheOriginalBytes()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        await using var leaderCluster = await TestCluster.StartAsync(1);
        var identity = follower.Node.Raft.Local.Identity;
        using var channel = new PeerChannel(
            identity, leaderCluster.Leader.Raft.Local, TestCluster.SteadyTimings, TimeProvider.System);
        var sender = new AppendSender(identity, channel, new TracedEntries(), () => 1);
        var bytes = Encoding.UTF8.GetBytes("key=value");

        var sendTask = sender.SendAsync<BinaryLogEntry, BinaryLogEntry[]>(
            1, [new BinaryLogEntry { Content = bytes, Term = 1 }], 0, 0, 1, CancellationToken.None);
        bytes.AsSpan().Clear(); // Simulates the log releasing the memory that holds the entry.
        _ = await sendTask;

        await TestWait.UntilAsync(() => follower.Node.Raft.AppliedIndex == 1);
        follower.Node.State.Values.Should().Contain("key", "value");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Commit_WithAHungFollower_DoesNotWaitForThatFollowerInEveryReplicationRound()
    {
        const int commitCount = 50;
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var stall = new Stall();
        var appendCallCount = 0;
        cluster.Followers.First().Faults.BeforeCall = method =>
        {
            if (method != "AppendEntries")
            {
                return Task.CompletedTask;
            }

            _ = Interlocked.Increment(ref appendCallCount);
            return stall.WaitAsync();
        };
        await stall.Entered;

        await cluster.PutKeysAsync(commitCount);

        // If every replication round waited for the hung follower, each commit would cause another call to it.
        appendCallCount.Should().BeLessThan(commitCount / 2);
        stall.Release();
    }
}
