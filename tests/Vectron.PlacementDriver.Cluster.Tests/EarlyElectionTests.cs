using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Tests what early elections need from real processes and their listeners.</summary>
[Trait("Category", "Long")]
public sealed class EarlyElectionTests
{
    [Fact]
    public async Task KilledLeader_CausesAnEarlyElection()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            3, "-election-timeout-min", "20s", "-election-timeout-max", "30s", "-heartbeat-interval", "1s");
        await cluster.EnrollWorkerAsync();
        _ = await cluster.GetStateHashesAsync();
        var leader = await cluster.GetLeaderAsync();

        await leader.KillAsync();

        await cluster.EnrollWorkerAsync(cluster.Nodes.First(node => node != leader));
        await Eventually.TrueAsync(() => cluster.Nodes.Any(node => node.EarlyElectionCount == 1));
    }

    [LinuxFact("sends signals")]
    public async Task Probe_OfALiveNode_CausesNoWarning()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-log-format", "text");

        (await ProbeAndReadWarningsAsync(cluster.Nodes[0])).Should().BeEmpty();
    }

    [LinuxFact("sends signals")]
    public async Task Probe_OfALiveNodeWithTls_CausesNoWarning()
    {
        await using var cluster = SecureCluster.Start();
        await cluster.Nodes[0].WaitUntilReadyAsync();

        (await ProbeAndReadWarningsAsync(cluster.Nodes[0])).Should().BeEmpty();
    }

    // Connects as a follower's probe does, without sending a byte. Returns the node's complaints about connections.
    private static async Task<IEnumerable<string>> ProbeAndReadWarningsAsync(DriverProcess node)
    {
        var earlierLength = node.Output.Length;
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, new Uri($"tcp://{node.Addresses.Raft}").Port);
        await using var stream = new NetworkStream(socket);
        socket.Shutdown(SocketShutdown.Send);

        // The node closes or resets the connection once it has handled it, and writes its queued lines when it stops.
        _ = await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null));
        node.SendSignal(Signals.Terminate);
        _ = await node.WaitForExitAsync();

        // A busy machine causes other warnings, such as those about slow writes.
        string[] subjects = ["-raft-addr", "Connection id", "HTTPS", "Unhandled exception"];
        return node.Output[earlierLength..].Split('\n')
            .Where(line => !line.Contains(" INF ", StringComparison.Ordinal))
            .Where(line => subjects.Any(subject => line.Contains(subject, StringComparison.Ordinal)));
    }
}
