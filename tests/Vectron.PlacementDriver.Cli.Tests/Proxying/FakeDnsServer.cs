using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Cli.Tests.Proxying;

/// <summary>A DNS server on loopback that gives every name the same IP address (RFC 1035, section 4.1).</summary>
internal sealed class FakeDnsServer : IDisposable
{
    private const int HeaderLength = 12;
    private const byte NoSuchName = 3;
    private const byte TypeA = 1;
    private const byte TypeAaaa = 28;

    private readonly UdpClient socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private int queryCount;

    public FakeDnsServer() => _ = ServeAsync();

    public EndPoint Address => socket.Client.LocalEndPoint!;

    /// <summary>The address of every name; null if no name exists.</summary>
    public IPAddress? Answer { get; set; }

    public int QueryCount => Volatile.Read(ref queryCount);

    public void Dispose() => socket.Dispose();

    // Ends with an exception when the socket is disposed of.
    private async Task ServeAsync()
    {
        while (true)
        {
            var query = await socket.ReceiveAsync();
            await socket.SendAsync(CreateResponse(query.Buffer, Answer), query.RemoteEndPoint);
            Interlocked.Increment(ref queryCount);
        }
    }

    private static byte[] CreateResponse(byte[] query, IPAddress? address)
    {
        // The name ends with a zero. Its type and class follow, two bytes each.
        var question = query[HeaderLength..(Array.IndexOf(query, (byte)0, HeaderLength) + 5)];
        var type = question[^3];
        var bytes = address?.GetAddressBytes() ?? [];
        byte[] record = (type, bytes.Length) is (TypeA, 4) or (TypeAaaa, 16)
            ? [0xc0, HeaderLength, 0, type, 0, 1, 0, 0, 0, 1, 0, (byte)bytes.Length, .. bytes]
            : [];
        return [query[0], query[1], 0x81, (byte)(0x80 | (address is null ? NoSuchName : 0)), 0, 1, 0, (byte)(record.Length > 0 ? 1 : 0), 0, 0, 0, 0, .. question, .. record];
    }
}
