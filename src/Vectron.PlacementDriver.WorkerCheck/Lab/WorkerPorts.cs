using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>Finds loopback ports for workers, which cannot let the system choose.</summary>
internal static class WorkerPorts
{
    // These lie below the ephemeral range, where an outgoing connection could take a port before the worker listens.
    private const int First = 20_000;
    private const int Count = 10_000;

    // A random start keeps simultaneous runs apart.
    private static int last = Random.Shared.Next(Count);

    /// <summary>Returns a new address, as host:port, at which nothing listens now.</summary>
    public static string TakeAddress()
    {
        for (var tried = 0; tried < Count; tried++)
        {
            var address = new IPEndPoint(IPAddress.Loopback, First + (Interlocked.Increment(ref last) % Count));
            if (IsFree(address))
            {
                return address.ToString();
            }
        }

        throw new IOException($"no loopback port from {First} to {First + Count - 1} is free");
    }

    private static bool IsFree(IPEndPoint address)
    {
        using var listener = new TcpListener(address);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
