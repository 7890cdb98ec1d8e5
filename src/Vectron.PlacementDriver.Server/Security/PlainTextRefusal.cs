using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Sends a readable error to a client that uses plain text on a TLS listener. Otherwise the connection would just
/// close, and the node would seem to be down.
/// </summary>
internal static class PlainTextRefusal
{
    private const int Http2PrefaceLength = 24;

    // An HTTP/2 frame starts with the payload's length (three bytes, big-endian), its type, flags and a stream id.
    private const int FrameHeaderLength = 9;
    private const int LengthLowByteOffset = 2;
    private const int FrameTypeOffset = 3;
    private const byte HeadersFrameType = 1;
    private const byte SettingsFrameType = 4;
    private const byte GoAwayFrameType = 7;
    private const int InadequateSecurityErrorCode = 0xc;

    // The first bytes of every HTTP/2 connection.
    private static readonly byte[] PrefaceStart = "PRI"u8.ToArray();

    private static readonly byte[] Http1Response =
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\nthis address speaks TLS: use https\n"u8.ToArray();

    // An empty SETTINGS frame. A server must send this frame first (RFC 9113, section 3.4).
    private static readonly byte[] Http2Settings = [0, 0, 0, SettingsFrameType, 0, 0, 0, 0, 0];
    private static readonly byte[] Http2GoAway = CreateGoAwayFrame("this address speaks TLS"u8);

    /// <summary>Passes a connection to the next handler, unless the client starts with plain text.</summary>
    /// <param name="connection">A connection whose TLS handshake has not begun.</param>
    /// <param name="timeLimit">How long the client may take to send its first bytes and read the response.</param>
    /// <param name="onRefused">Called when the client sends plain text.</param>
    /// <param name="next">The next handler, which starts the TLS handshake.</param>
    public static async Task InvokeAsync(ConnectionContext connection, TimeSpan timeLimit, Action onRefused, ConnectionDelegate next)
    {
        try
        {
            using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
            timeoutSource.CancelAfter(timeLimit);
            if (await BeginsWithPlainTextAsync(connection.Transport.Input, timeoutSource.Token))
            {
                onRefused();
                await WriteErrorResponseAsync(connection, timeoutSource.Token);
                return;
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The client disconnected or took too long.
            return;
        }

        await next(connection);
    }

    // A TLS record starts with a control character. A plain-text request starts with an upper-case method name.
    private static async ValueTask<bool> BeginsWithPlainTextAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var read = await input.ReadAsync(cancellationToken);
        var isPlainText = !read.Buffer.IsEmpty && char.IsAsciiLetterUpper((char)read.Buffer.FirstSpan[0]);

        // Consume nothing, so that the next reader gets the same bytes.
        input.AdvanceTo(read.Buffer.Start);
        return isPlainText;
    }

    private static async Task WriteErrorResponseAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        var input = connection.Transport.Input;
        var output = connection.Transport.Output;
        var read = await input.ReadAtLeastAsync(PrefaceStart.Length, cancellationToken);
        if (BeginsWithHttp2Preface(read.Buffer))
        {
            input.AdvanceTo(read.Buffer.Start);
            _ = await output.WriteAsync(Http2Settings, cancellationToken);
            await SkipToRequestAsync(input, cancellationToken);
            _ = await output.WriteAsync(Http2GoAway, cancellationToken);
        }
        else
        {
            input.AdvanceTo(read.Buffer.End);
            _ = await output.WriteAsync(Http1Response, cancellationToken);
        }

        await output.CompleteAsync();

        // Closing a connection with unread input would discard the response.
        await DiscardInputAsync(input, cancellationToken);
    }

    private static bool BeginsWithHttp2Preface(ReadOnlySequence<byte> buffer) =>
        new SequenceReader<byte>(buffer).IsNext(PrefaceStart);

    // Waits for the client's first request. A client that receives GOAWAY before sending a request does not report the
    // reason in that frame to its caller.
    private static async Task SkipToRequestAsync(PipeReader input, CancellationToken cancellationToken)
    {
        // Each round skips some bytes and reads a frame header. It skips the preface first, and later a payload.
        var bytesToSkip = Http2PrefaceLength;
        while (true)
        {
            var headerEnd = bytesToSkip + FrameHeaderLength;
            var read = await input.ReadAtLeastAsync(headerEnd, cancellationToken);
            if (read.Buffer.Length < headerEnd)
            {
                throw new IOException("the client disconnected");
            }

            var header = read.Buffer.Slice(bytesToSkip, FrameHeaderLength).ToArray();
            input.AdvanceTo(read.Buffer.GetPosition(headerEnd));
            if (header[FrameTypeOffset] == HeadersFrameType)
            {
                return;
            }

            bytesToSkip = ReadPayloadLength(header);
        }
    }

    private static int ReadPayloadLength(byte[] header) => (header[0] << 16) | (header[1] << 8) | header[2];

    private static async Task DiscardInputAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var read = await input.ReadAsync(cancellationToken);
        while (!read.IsCompleted)
        {
            input.AdvanceTo(read.Buffer.End);
            read = await input.ReadAsync(cancellationToken);
        }
    }

    // The payload has the last stream id (four bytes, here 0), the error code (four bytes) and the reason. See RFC
    // 9113, section 6.8.
    private static byte[] CreateGoAwayFrame(ReadOnlySpan<byte> reason)
    {
        const int errorCodeOffset = 4;
        const int reasonOffset = 8;
        var payloadLength = reasonOffset + reason.Length;
        var frame = new byte[FrameHeaderLength + payloadLength];
        frame[LengthLowByteOffset] = (byte)payloadLength;
        frame[FrameTypeOffset] = GoAwayFrameType;

        var payload = frame.AsSpan(FrameHeaderLength);
        BinaryPrimitives.WriteInt32BigEndian(payload[errorCodeOffset..], InadequateSecurityErrorCode);
        reason.CopyTo(payload[reasonOffset..]);
        return frame;
    }
}
