using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;

namespace Vectron.PlacementDriver.Testing.Abuse;

/// <summary>
/// An HTTP/2 connection that sends arbitrary frames. It reads only when the test asks it to, so the server
/// also has to cope with unread responses. Frames are buffered until <see cref="FlushAsync"/> is called.
/// </summary>
public sealed class RawHttp2Connection : IAsyncDisposable
{
    private const int FlushThresholdBytes = 64 * 1024;

    /// <summary>The source address of raw connections. Well-behaved clients use another loopback address.</summary>
    public static readonly IPAddress SourceAddress = IPAddress.Parse("127.0.0.66");

    private readonly TcpClient socket = new(new IPEndPoint(SourceAddress, 0)) { NoDelay = true };
    private readonly MemoryStream sendBuffer = new();
    private SslStream? tls;

    private RawHttp2Connection()
    {
    }

    private Stream Stream => tls ?? (Stream)socket.GetStream();

    /// <summary>Connects and queues the connection preface with the given settings, which may be empty.</summary>
    public static async Task<RawHttp2Connection> ConnectAsync(Uri server, CancellationToken cancellationToken, params byte[] settings)
    {
        var connection = new RawHttp2Connection();
        try
        {
            await connection.socket.ConnectAsync(IPAddress.Loopback, server.Port, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        connection.sendBuffer.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        connection.WriteFrame(FrameType.Settings, 0, 0, settings);
        return connection;
    }

    /// <summary>Encodes the headers of a call to the placement service as a header block.</summary>
    public static byte[] EncodeCallHeaders(string method) =>
        EncodeHeaders("/vectron.placementdriver.v1.PlacementService/" + method);

    /// <summary>Encodes the headers of any gRPC call as a header block.</summary>
    public static byte[] EncodeHeaders(string path) =>
    [
        .. EncodeField(":method", "POST"), .. EncodeField(":scheme", "http"),
        .. EncodeField(":path", path), .. EncodeField(":authority", "localhost"),
        .. EncodeField("content-type", "application/grpc"), .. EncodeField("te", "trailers"),
    ];

    /// <summary>Encodes a literal header field without indexing. See RFC 7541 section 6.2.2.</summary>
    public static byte[] EncodeField(string name, string value) => [0x00, .. EncodeString(name), .. EncodeString(value)];

    /// <summary>Encodes a header field that is added to the dynamic table. See RFC 7541 section 6.2.1.</summary>
    public static byte[] EncodeIndexedField(string name, string value) => [0x40, .. EncodeString(name), .. EncodeString(value)];

    /// <summary>Performs a TLS handshake. Call this method before the first flush.</summary>
    public Task StartTlsAsync(SslClientAuthenticationOptions options, CancellationToken cancellationToken)
    {
        tls = new SslStream(socket.GetStream());
        return tls.AuthenticateAsClientAsync(options, cancellationToken);
    }

    /// <summary>Adds a frame to the send buffer. See RFC 9113 section 4.1.</summary>
    public void WriteFrame(FrameType type, byte flags, int streamId, ReadOnlySpan<byte> payload) =>
        WriteFrame(type, flags, streamId, payload, payload.Length);

    /// <summary>Adds a frame whose declared length may differ from the actual length of its payload.</summary>
    public void WriteFrame(FrameType type, byte flags, int streamId, ReadOnlySpan<byte> payload, int declaredLength)
    {
        Span<byte> header = stackalloc byte[9];
        BinaryPrimitives.WriteInt32BigEndian(header, declaredLength << 8);
        header[3] = (byte)type;
        header[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(header[5..], streamId);
        sendBuffer.Write(header);
        sendBuffer.Write(payload);
    }

    /// <summary>Sends the buffered frames once they reach 64 KiB.</summary>
    public Task FlushIfFullAsync(CancellationToken cancellationToken) =>
        sendBuffer.Length < FlushThresholdBytes ? Task.CompletedTask : FlushAsync(cancellationToken);

    /// <summary>Sends the buffered frames.</summary>
    /// <exception cref="IOException">The server closed the connection, which it is allowed to do.</exception>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await Stream.WriteAsync(sendBuffer.GetBuffer().AsMemory(0, (int)sendBuffer.Length), cancellationToken)
            .ConfigureAwait(false);
        sendBuffer.SetLength(0);
    }

    /// <summary>Returns the type of the server's next frame on a stream. Frames on other streams are skipped.</summary>
    public async Task<FrameType> ReadFrameTypeAsync(int streamId, CancellationToken cancellationToken)
    {
        var header = new byte[9];
        while (true)
        {
            await Stream.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
            await Stream.ReadExactlyAsync(new byte[BinaryPrimitives.ReadInt32BigEndian(header) >> 8], cancellationToken)
                .ConfigureAwait(false);
            if (BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5)) == streamId)
            {
                return (FrameType)header[3];
            }
        }
    }

    /// <summary>
    /// Whether the server sends anything, such as its settings, within the given time. Consumes one byte.
    /// </summary>
    public async Task<bool> ReceivesDataAsync(TimeSpan timeLimit)
    {
        using var timeout = new CancellationTokenSource(timeLimit);
        try
        {
            return await Stream.ReadAsync(new byte[1], timeout.Token).ConfigureAwait(false) > 0;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        socket.Dispose();
        if (tls is not null)
        {
            await tls.DisposeAsync().ConfigureAwait(false);
        }

        await sendBuffer.DisposeAsync().ConfigureAwait(false);
    }

    private static byte[] EncodeString(string text) => [.. EncodeInteger(Encoding.ASCII.GetByteCount(text)), .. Encoding.ASCII.GetBytes(text)];

    // Encodes an integer with a 7-bit prefix. See RFC 7541 section 5.1.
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
