using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>While DNS is stale, a node's name may lead to another node that has taken over its IP address.</summary>
public sealed class StaleAddressTests
{
    [Fact]
    public async Task Calls_ThatReachedTheWrongNode_SucceedOnceTheNameIsRight()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var (caller, wanted, wrong) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var resolvedPort = wrong.Options.Address.Port;
        using var channel = PeerConnection.Open(wanted.Options.NodeId, wanted.Options.Address, TestCluster.Timings, configureTls: null, async (_, cancellationToken) =>
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, resolvedPort, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        });
        var client = new PeerService.PeerServiceClient(channel);
        (await AskAsync()).Should().Contain("correct the addresses");

        resolvedPort = wanted.Options.Address.Port;

        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await AskAsync() is { } refusal)
        {
            timeout.IsCancellationRequested.Should().BeFalse("the call should reach the right node instead of failing with: {0}", refusal);
            _ = await timer.WaitForNextTickAsync();
        }

        async Task<string?> AskAsync()
        {
            try
            {
                _ = await client.AskTermAsync(new AskTermRequest(), wanted.CreateHeadersFrom(caller));
                return null;
            }
            catch (RpcException failure)
            {
                return failure.Status.Detail;
            }
        }
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Connection_ToAFormerLeader_IsKeptWhileItsNameIsUnknownOrWrong(bool leadsToAnotherNode)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (caller, wanted, wrong) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var dialCount = 0;
        using var channel = PeerConnection.Open(wanted.Options.NodeId, wanted.Options.Address, TestCluster.Timings, configureTls: null, async (_, cancellationToken) =>
        {
            var target = Interlocked.Increment(ref dialCount) == 1 ? wanted : leadsToAnotherNode ? wrong : throw new SocketException((int)SocketError.HostNotFound);
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, target.Options.Address.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        });
        var client = new PeerService.PeerServiceClient(channel);
        wanted.Raft.PeerHandlers.Propose = (_, _) => throw new RpcException(new Status(StatusCode.FailedPrecondition, "not the leader"));

        // A second attempt to reconnect shows that the first one has ended.
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (Volatile.Read(ref dialCount) < 3 && await timer.WaitForNextTickAsync(timeout.Token))
        {
            var request = PeerChecksum.Add(new ProposeRequest());
            var call = () => client.ProposeAsync(request, wanted.CreateHeadersFrom(caller)).ResponseAsync;
            (await call.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Be("not the leader");
        }
    }
}
