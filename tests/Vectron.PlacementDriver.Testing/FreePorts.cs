using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Testing;

/// <summary>Allocates unused loopback ports. Avoids the ephemeral range, because outgoing connections use it.</summary>
public static class FreePorts
{
    private const int FirstPort = 20_000;

    // Recorded clusters have addresses from port 26,201 on. Golden output must not confuse them with a node's address.
    private const int LastPort = 25_999;

    // Each TCP port is reserved by binding the UDP port with the same number, so that other test processes do not take
    // the port while its node is stopped.
    private static readonly ConcurrentBag<UdpClient> Reservations = [];

    // Start at an offset based on the process id, so that concurrent test runs use different ports.
    private static int portCounter = FirstPort + (Environment.ProcessId * 37 % (LastPort - FirstPort));

    /// <summary>Returns a port that this run has not handed out before.</summary>
    public static int Take()
    {
        for (var attempt = FirstPort; attempt <= LastPort; attempt++)
        {
            var port = FirstPort + (Interlocked.Increment(ref portCounter) % (LastPort - FirstPort + 1));
            if (TryReserve(port))
            {
                return port;
            }
        }

        throw new InvalidOperationException($"no free port from {FirstPort} to {LastPort}");
    }

    /// <summary>Returns several ports that this run has not handed out before.</summary>
    public static int[] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => Take())];

    private static bool TryReserve(int port)
    {
        try
        {
            Reservations.Add(new UdpClient(new IPEndPoint(IPAddress.Loopback, port)));
            using var probe = new TcpListener(IPAddress.Loopback, port);
            probe.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
