using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Speaks just enough plain-text HTTP/2 to tell a client that it must use TLS.</summary>
internal static class Http2Refusal
{
    private const int PrefaceLength = 24;

    // An HTTP/2 frame starts with the payload's length (three bytes, big-endian), its type, flags and a stream id.
    private const int FrameHeaderLength = 9;
    private const int LengthLowByteOffset = 2;
    private const int FrameTypeOffset = 3;
    private const byte HeadersFrameType = 1;
    private const byte SettingsFrameType = 4;
    private const byte GoAwayFrameType = 7;
    private const int InadequateSecurityErrorCode = 0xc;

    // An empty SETTINGS frame. A server must send this frame first (RFC 9113, section 3.4).
    private static readonly byte[] SettingsFrame = [0, 0, 0, SettingsFrameType, 0, 0, 0, 0, 0];
    private static readonly byte[] GoAwayFrame = CreateGoAwayFrame("this address speaks TLS"u8);

    /// <summary>Refuses the client's first request. The input must still begin with the HTTP/2 preface.</summary>
    public static async Task SendAsync(PipeReader input, PipeWriter output, CancellationToken cancellationToken)
    {
        _ = await output.WriteAsync(SettingsFrame, cancellationToken);
        await SkipToRequestAsync(input, cancellationToken);
        _ = await output.WriteAsync(GoAwayFrame, cancellationToken);
    }

    // Waits for the client's first request. A client that receives GOAWAY before sending a request does not report the
    // reason in that frame to its caller.
    private static async Task SkipToRequestAsync(PipeReader input, CancellationToken cancellationToken)
    {
        // Each round skips some bytes and reads a frame header. It skips the preface first, and later a payload.
        var bytesToSkip = PrefaceLength;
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
