using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

public sealed class FailedScrubTextTests
{
    [Fact]
    public async Task Ping_OfAClosedPort_NamesTheCauseInPlainWords()
    {
        // The socket keeps the port from other tests, but does not listen.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var gate = new SearchGate(TimeProvider.System, CancellationToken.None);
        using var worker = new WorkerConnection(
            $"{socket.LocalEndPoint}", gate, LiveWorkersFixture.QuickScrub, TimeProvider.System);
        var probe = new CopyProbe(new() { ShardId = 1 }, new() { WorkerId = 1 }, worker);

        await probe.PingAsync(CancellationToken.None);

        probe.Failure.Should().Be("GetVector failed with Unavailable: nothing is listening there");
    }
}
