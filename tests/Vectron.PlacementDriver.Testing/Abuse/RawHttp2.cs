using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Vectron.PlacementDriver.Testing.Abuse;

/// <summary>
/// A plain-text HTTP/2 connection that sends arbitrary frames. It reads only on request, so the server also has to cope
/// with unread responses. Frames are buffered until <see cref="FlushAsync"/> is called.
/// </summary>
public sealed class RawHttp2 : IAsyncDisposable
{
    private const int FlushThreshold = 64 * 1024;

    /// <summary>The source address of attacks. Well-behaved clients use a different loopback address.</summary>
    public static readonly IPAddress From = IPAddress.Parse("127.0.0.66");

    private readonly TcpClient socket = new(new IPEndPoint(From, 0)) { NoDelay = true };
    private readonly MemoryStream pending = new();

    private RawHttp2()
    {
    }

    /// <summary>Connects and queues the connection preface with the given settings, which may be empty.</summary>
    public static async Task<RawHttp2> ConnectAsync(Uri server, CancellationToken cancellationToken, params byte[] settings)
    {
        var connection = new RawHttp2();
        try
        {
            await connection.socket.ConnectAsync(IPAddress.Loopback, server.Port, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        connection.pending.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        connection.Frame(FrameType.Settings, 0, 0, settings);
        return connection;
    }

    /// <summary>The headers of a call to the placement service, as a header block.</summary>
    public static byte[] CallHeaders(string method) =>
    [
        .. Field(":method", "POST"), .. Field(":scheme", "http"),
        .. Field(":path", "/vectron.placementdriver.v1.PlacementService/" + method), .. Field(":authority", "localhost"),
        .. Field("content-type", "application/grpc"), .. Field("te", "trailers"),
    ];

    /// <summary>A header field, literal and not indexed. RFC 7541 section 6.2.2.</summary>
    public static byte[] Field(string name, string value) => [0x00, .. Text(name), .. Text(value)];

    /// <summary>A header field that enters the dynamic table. RFC 7541 section 6.2.1.</summary>
    public static byte[] IndexedField(string name, string value) => [0x40, .. Text(name), .. Text(value)];

    /// <summary>Adds a frame. RFC 9113 section 4.1.</summary>
    public void Frame(FrameType type, byte flags, int stream, ReadOnlySpan<byte> payload) =>
        Frame(type, flags, stream, payload, payload.Length);

    /// <summary>Adds a frame whose declared length may differ from that of its payload.</summary>
    public void Frame(FrameType type, byte flags, int stream, ReadOnlySpan<byte> payload, int declaredLength)
    {
        Span<byte> header = stackalloc byte[9];
        BinaryPrimitives.WriteInt32BigEndian(header, declaredLength << 8);
        header[3] = (byte)type;
        header[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(header[5..], stream);
        pending.Write(header);
        pending.Write(payload);
    }

    /// <summary>Sends the buffered frames once they reach 64 KiB.</summary>
    public Task FlushWhenLargeAsync(CancellationToken cancellationToken) =>
        pending.Length < FlushThreshold ? Task.CompletedTask : FlushAsync(cancellationToken);

    /// <summary>Sends the buffered frames.</summary>
    /// <exception cref="IOException">The server closed the connection, which it is allowed to do.</exception>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await socket.GetStream().WriteAsync(pending.GetBuffer().AsMemory(0, (int)pending.Length), cancellationToken).ConfigureAwait(false);
        pending.SetLength(0);
    }

    /// <summary>Returns the type of the server's next frame on a stream. Frames on other streams are skipped.</summary>
    public async Task<FrameType> ReadFrameAsync(int stream, CancellationToken cancellationToken)
    {
        var header = new byte[9];
        while (true)
        {
            await socket.GetStream().ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
            await socket.GetStream().ReadExactlyAsync(new byte[BinaryPrimitives.ReadInt32BigEndian(header) >> 8], cancellationToken).ConfigureAwait(false);
            if (BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5)) == stream)
            {
                return (FrameType)header[3];
            }
        }
    }

    /// <summary>
    /// Whether the server sends anything, such as its settings, within the given time. Consumes one byte.
    /// </summary>
    public async Task<bool> IsAnsweredAsync(TimeSpan within)
    {
        using var timeout = new CancellationTokenSource(within);
        try
        {
            return await socket.GetStream().ReadAsync(new byte[1], timeout.Token).ConfigureAwait(false) > 0;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        socket.Dispose();
        await pending.DisposeAsync().ConfigureAwait(false);
    }

    private static byte[] Text(string text) => [.. EncodeInteger(Encoding.ASCII.GetByteCount(text)), .. Encoding.ASCII.GetBytes(text)];

    // Encodes an integer with a 7-bit prefix. RFC 7541 section 5.1.
    private static IEnumerable<byte> EncodeInteger(int value)
    {
        if (value < 127)
        {
            yield return (byte)value;
            yield break;
        }

        yield return 127;
        for (value -= 127; value >= 128; value /= 128)
        {
            yield return (byte)((value % 128) | 128);
        }

        yield return (byte)value;
    }
}
