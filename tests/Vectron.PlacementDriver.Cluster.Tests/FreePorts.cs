using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Loopback ports that nothing listens on, outside the range from which outgoing connections take theirs.</summary>
internal static class FreePorts
{
    private const int First = 20_000;
    private const int Last = 29_999;

    // Holding the UDP port of the same number keeps other test processes from taking a port while its node is stopped.
    private static readonly ConcurrentBag<UdpClient> Reservations = [];

    // Runs that overlap begin at different places.
    private static int next = First + (Environment.ProcessId * 37 % (Last - First));

    /// <summary>A port that this run has not handed out before.</summary>
    public static int Take()
    {
        for (var tries = First; tries <= Last; tries++)
        {
            var port = First + (Interlocked.Increment(ref next) % (Last - First + 1));
            if (TryReserve(port))
            {
                return port;
            }
        }

        throw new InvalidOperationException($"no free port from {First} to {Last}");
    }

    /// <summary>Several ports that this run has not handed out before.</summary>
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
