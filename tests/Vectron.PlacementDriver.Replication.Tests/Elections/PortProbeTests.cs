using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Elections;

public sealed class PortProbeTests
{
    private static readonly RaftTimings Timings = new();

    private readonly FakeTimeProvider time = new();
    private readonly int port = FreePorts.Take();

    [Fact]
    public async Task ClosedPort_IsARefusal() => (await ProbeAsync()).Should().BeTrue();

    [Fact]
    public async Task Port_ThatAcceptsOnceWhileItsProcessDies_IsARefusal()
    {
        var count = 0;

        var isRefused = await ProbeAsync((_, _) => ++count == 1
            ? ValueTask.FromResult(Stream.Null)
            : throw new SocketException((int)SocketError.ConnectionRefused));

        isRefused.Should().BeTrue();
    }

    [Fact]
    public async Task Proxy_ThatAcceptsAndCloses_IsNoRefusalAndGetsThreeConnections()
    {
        var count = 0;

        var isRefused = await ProbeAsync((_, _) =>
        {
            count++;
            return ValueTask.FromResult(Stream.Null);
        });

        (isRefused, count).Should().Be((false, 3));
    }

    [Fact]
    public async Task OpenPort_IsNoRefusalAndGetsOneConnection()
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        var probe = ProbeAsync();
        using var accepted = await listener.AcceptSocketAsync();

        time.Advance(Timings.ElectionTimeoutMin);

        (await probe).Should().BeFalse();
        listener.Pending().Should().BeFalse();
    }

    [Theory]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.TryAgain)]
    [InlineData(SocketError.HostUnreachable)]
    [InlineData(SocketError.NetworkUnreachable)]
    [InlineData(SocketError.ConnectionReset)]
    [InlineData(SocketError.TimedOut)]
    public async Task OtherError_IsNoRefusal(SocketError error) =>
        (await ProbeAsync((_, _) => throw new SocketException((int)error))).Should().BeFalse();

    [Fact]
    public async Task Silence_EndsTheProbeAtTheElectionTimeout()
    {
        var probe = ProbeAsync(async (_, token) => await new TaskCompletionSource<Stream>().Task.WaitAsync(token));

        time.Advance(Timings.ElectionTimeoutMin);

        (await probe).Should().BeFalse();
    }

    private Task<bool> ProbeAsync(Func<DnsEndPoint, CancellationToken, ValueTask<Stream>>? connect = null)
    {
        var address = PeerAddress.Parse($"127.0.0.1:{port}");
        var options = new ReplicationOptions
        {
            DataDirectory = "unused",
            ClusterNumber = 7,
            NodeId = 1,
            InitialMembers = [new InitialMember(1, address)],
            Timings = Timings,
            ConnectCallback = connect,
        };
        return new PortProbe(options, time).IsRefusedAsync(address, CancellationToken.None);
    }
}
