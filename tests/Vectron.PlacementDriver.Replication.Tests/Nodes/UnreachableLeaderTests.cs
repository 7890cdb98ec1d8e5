using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

[Trait("Category", "Long")]
public sealed class UnreachableLeaderTests
{
    private readonly Dictionary<Socket, (ulong From, int ToPort)> connections = [];
    private Func<ulong, int, bool> isBlocked = (_, _) => false;

    [Fact]
    public async Task Leader_ThatNoFollowerCanCall_HandsOverOnlyIfTheyCanCallEachOther()
    {
        using var folder = new TestFolder();
        var nodes = HostNode.CreateThree(folder.Path, options => options with
        {
            Timings = new RaftTimings(),
            ConnectCallback = (peer, cancellationToken) => ConnectAsync(options.NodeId, peer, cancellationToken),
        });
        try
        {
            await Task.WhenAll(nodes.Select(node => node.StartAsync()));
            HostNode? leader = null;
            await TestWait.UntilAsync(() => nodes.All(node => node.Host.Status.WaitingFor.Length == 0) && (leader = FindLeader(nodes)) is not null);
            var followers = nodes.Remove(leader!);

            Block((from, _) => from != leader!.NodeId);
            await TestWait.UntilAsync(() => followers.All(node => node.Host.Status.WaitingFor.Contains("but cannot connect to it", StringComparison.Ordinal)));
            await TestWait.UntilAsync(() => followers.All(node => HasLogged(node, "so its reads and writes fail")));
            var reports = await leader!.Host.DescribeMembersAsync(CancellationToken.None);
            var leaderPort = int.Parse(reports.Single(report => report.NodeId == leader.NodeId).RaftAddress.Split(':')[^1], provider: null);
            followers.Select(node => node.Host.UnreachableLeader.WantsNewLeader).Should().AllBeEquivalentTo(false, "neither follower could win an election");

            Block((_, toPort) => toPort == leaderPort);
            await TestWait.UntilAsync(() => FindLeader(followers) is not null && followers.All(node => node.Host.Status.WaitingFor.Length == 0));
        }
        finally
        {
            foreach (var node in nodes)
            {
                await node.DisposeAsync();
            }
        }
    }

    private static HostNode? FindLeader(IEnumerable<HostNode> nodes) => nodes.FirstOrDefault(node => node.Host.Role == RaftRole.Leader);

    private static bool HasLogged(HostNode node, string text) => node.Log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    private void Block(Func<ulong, int, bool> shouldBlock)
    {
        lock (connections)
        {
            isBlocked = shouldBlock;
            foreach (var (socket, _) in connections.Where(connection => shouldBlock(connection.Value.From, connection.Value.ToPort)))
            {
                socket.Dispose();
            }
        }
    }

    private async ValueTask<Stream> ConnectAsync(ulong from, DnsEndPoint peer, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(peer, cancellationToken);
            lock (connections)
            {
                connections[socket] = (from, peer.Port);
                return isBlocked(from, peer.Port) ? throw new SocketException((int)SocketError.ConnectionRefused) : new NetworkStream(socket, ownsSocket: true);
            }
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
