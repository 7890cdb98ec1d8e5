using System.Net;
using System.Net.Sockets;
using System.Text;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Tests the connections between nodes when the peer hangs or a buffer changes during a call.</summary>
public sealed class PeerConnectionTests
{
    [Fact]
    public async Task Call_ToASilentPeer_IsEndedByTheKeepAlivePing()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var blackHole = new TcpListener(IPAddress.Loopback, 0);
        blackHole.Start();
        var port = ((IPEndPoint)blackHole.LocalEndpoint).Port;
        var accepted = blackHole.AcceptTcpClientAsync();
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        var call = () => channel.ReadIndexAsync(term: 1, TimeSpan.FromDays(1), CancellationToken.None).WaitAsync(Until.Limit);

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.Internal);
        using var connection = await accepted;
        connection.Available.Should().BePositive("the call had reached the peer");
    }

    [Fact]
    public async Task Call_ToAClosedPort_IsKnownToBeUnsent()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var port = FreePorts.Take();
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        var call = () => channel.ReadIndexAsync(1, TimeSpan.FromSeconds(10), CancellationToken.None).WaitAsync(Until.Limit);

        var failure = (await call.Should().ThrowAsync<RpcException>()).Which;
        UnsentCall.Is(failure).Should().BeTrue($"{failure.Status} {failure.Status.DebugException?.GetType()}");
    }

    [Fact]
    public async Task Call_WhoseConnectionTimesOut_IsKnownToBeUnsent()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var fullListener = new TcpListener(IPAddress.Loopback, 0);
        fullListener.Start(backlog: 0);
        var address = (IPEndPoint)fullListener.LocalEndpoint;
        using var waiting = new TcpClient();
        await waiting.ConnectAsync(address); // Fills the listener's backlog.
        var peer = new PeerIdentity(2, Guid.NewGuid(), PeerAddress.Parse($"127.0.0.1:{address.Port}"));
        using var channel = new PeerChannel(peer, cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);

        var call = () => channel.ReadIndexAsync(1, TimeSpan.FromDays(1), CancellationToken.None).WaitAsync(Until.Limit);

        var failure = (await call.Should().ThrowAsync<RpcException>()).Which;
        UnsentCall.Is(failure).Should().BeTrue($"{failure.Status} {failure.Status.DebugException?.GetType()}");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Calls_ToAPeerThatClosesEveryConnection_NeverHang()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var closing = Task.Run(async () =>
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
            while (!closing.IsCompleted)
            {
                var call = () => channel.ReadIndexAsync(1, TimeSpan.FromDays(1), CancellationToken.None).WaitAsync(Until.Limit);
                (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().BeOneOf(StatusCode.Unavailable, StatusCode.Internal);
            }
        })));
    }

    [Fact]
    public async Task Hello_CancelledByTheCaller_ThrowsOperationCanceled()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var blackHole = new TcpListener(IPAddress.Loopback, 0);
        blackHole.Start();
        var address = PeerAddress.Parse($"127.0.0.1:{((IPEndPoint)blackHole.LocalEndpoint).Port}");
        var hello = new PeerHello(cluster.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();

        var helloCall = hello.AskAsync(2, address, isEmpty: false, cancellation.Token);
        using var connection = await blackHole.AcceptTcpClientAsync();
        await cancellation.CancelAsync();

        await FluentActions.Awaiting(() => helloCall.WaitAsync(Until.Limit)).Should().ThrowAsync<OperationCanceledException>();
    }

    [Fact]
    public async Task AppendEntries_WhenTheBufferChangesDuringTheCall_SendsTheOriginalBytes()
    {
        await using var follower = await LoneFollower.StartAsync();
        await using var leader = await TestCluster.StartAsync(1);
        var identity = follower.Node.Raft.Local.Identity;
        using var channel = new PeerChannel(identity, leader.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);
        var sender = new AppendSender(identity, channel, new TracedEntries(), () => 1);
        var bytes = Encoding.UTF8.GetBytes("key=value");

        var sending = sender.SendAsync<BinaryLogEntry, BinaryLogEntry[]>(
            1, [new BinaryLogEntry { Content = bytes, Term = 1 }], 0, 0, 1, CancellationToken.None);
        bytes.AsSpan().Clear(); // Simulates the log releasing the page.
        _ = await sending;

        await Until.True(() => follower.Node.Raft.AppliedIndex == 1);
        follower.Node.State.Values.Should().Contain("key", "value");
    }

    [Fact]
    public async Task Commit_WithAHungFollower_DoesNotWaitForItInEachRound()
    {
        const int commits = 50;
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var stall = new Stall();
        var calls = 0;
        cluster.Followers.First().Faults.Before = method =>
        {
            if (method != "AppendEntries")
            {
                return Task.CompletedTask;
            }

            _ = Interlocked.Increment(ref calls);
            return stall.Wait();
        };
        await stall.Entered;

        await cluster.PutAsync(commits);

        // A round that waits for the hung follower ends at its deadline, and the next round calls that follower again.
        calls.Should().BeLessThan(commits / 2);
        stall.Release();
    }
}
