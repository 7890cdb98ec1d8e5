using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>
/// Counts the control frames that a client sends on an HTTP/2 connection (RFC 9113, section 4.1) as the server reads
/// them. These are all frames except the headers and bodies of calls. Reading pauses when the connection's
/// <see cref="FrameBudget"/> is spent, so that excess frames pile up in the client's own buffers.
/// </summary>
/// <remarks>
/// Resets, which cancel calls, are counted separately. An <em>early</em> reset comes soon after its call began. It
/// costs extra, because a client that resets each call at once could start any number of calls. A later reset is free.
/// </remarks>
/// <param name="inner">The underlying reader.</param>
/// <param name="budget">Limits the frames that the client may send.</param>
/// <param name="time">Measures the age of calls.</param>
/// <param name="pauseAsync">Called with the time to wait when the budget is spent; reading continues afterwards.</param>
internal sealed class Http2FrameLimiter(
    PipeReader inner, FrameBudget budget, TimeProvider time, Func<TimeSpan, Task> pauseAsync) : PipeReader
{
    private const int FrameHeaderBytes = 9;
    private const int StreamIdOffset = 5;
    private const int StreamIdMask = 0x7FFF_FFFF;
    private const byte DataFrameType = 0;
    private const byte HeadersFrameType = 1;
    private const byte ResetStreamFrameType = 3;
    private const byte GoAwayFrameType = 7;

    // The length of the HTTP/2 connection preface: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".
    private const int PrefaceBytes = 24;

    private readonly FreeResetThreshold freeResetThreshold = new(time);

    // Collects the header of the next frame, which may arrive in pieces.
    private readonly byte[] header = new byte[FrameHeaderBytes];
    private int headerBytesRead;

    // Each call has a stream. Stream ids only grow, so a lower id means an older call.
    private int newestStreamId;

    // The bytes until the next frame header: the rest of the preface, or of the current frame's payload.
    private long bytesToSkip = PrefaceBytes;

    // What the latest read returned.
    private ReadOnlySequence<byte> buffer;

    // The bytes at the start of the buffer that were already counted. A read returns unconsumed bytes again.
    private long countedBytes;

    /// <summary>Whether the client has announced that it closes the connection.</summary>
    public bool HasReceivedGoAway { get; private set; }

    /// <inheritdoc/>
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await inner.ReadAsync(cancellationToken);
        var delay = ChargeBudget(result);
        if (delay > TimeSpan.Zero)
        {
            await pauseAsync(delay);
        }

        return result;
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        var hasResult = inner.TryRead(out result);
        if (hasResult)
        {
            // A synchronous read cannot wait. The next asynchronous read waits instead.
            ChargeBudget(result);
        }

        return hasResult;
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        // The next read's buffer starts after the consumed bytes.
        var consumedBytes = buffer.Slice(buffer.Start, consumed).Length;
        countedBytes -= consumedBytes;
        inner.AdvanceTo(consumed, examined);
    }

    /// <inheritdoc/>
    public override void CancelPendingRead() => inner.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    private TimeSpan ChargeBudget(ReadResult result)
    {
        buffer = result.Buffer;

        freeResetThreshold.RecordNewestStream(newestStreamId);
        var controlFrames = 0;
        var earlyResets = 0;
        var newBytes = buffer.Slice(countedBytes);
        foreach (var segment in newBytes)
        {
            CountFrames(segment.Span, ref controlFrames, ref earlyResets);
        }

        countedBytes = buffer.Length;
        return budget.Spend(controlFrames, earlyResets);
    }

    // Alternates between collecting a frame's header and skipping its payload. Either may span several reads.
    private void CountFrames(ReadOnlySpan<byte> bytes, ref int controlFrames, ref int earlyResets)
    {
        while (!bytes.IsEmpty)
        {
            if (bytesToSkip > 0)
            {
                var skipped = (int)Math.Min(bytesToSkip, bytes.Length);
                bytesToSkip -= skipped;
                bytes = bytes[skipped..];
                continue;
            }

            var bytesToCopy = Math.Min(FrameHeaderBytes - headerBytesRead, bytes.Length);
            bytes[..bytesToCopy].CopyTo(header.AsSpan(headerBytesRead));
            headerBytesRead += bytesToCopy;
            bytes = bytes[bytesToCopy..];
            if (headerBytesRead == FrameHeaderBytes)
            {
                var frame = ParseHeader();
                headerBytesRead = 0;
                bytesToSkip = frame.PayloadLength;
                RecordFrame(frame, ref controlFrames, ref earlyResets);
            }
        }
    }

    // A frame header has the payload's length (three bytes), the type (one byte), the flags (one byte) and the stream
    // id (four bytes, of which the top bit is reserved).
    private FrameHeader ParseHeader() => new(
        PayloadLength: (header[0] << 16) | (header[1] << 8) | header[2],
        Type: header[3],
        StreamId: BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(StreamIdOffset)) & StreamIdMask);

    private void RecordFrame(FrameHeader frame, ref int controlFrames, ref int earlyResets)
    {
        switch (frame.Type)
        {
            case HeadersFrameType when frame.StreamId > newestStreamId:
                newestStreamId = frame.StreamId;
                budget.RecordStartedCall();
                break;
            case HeadersFrameType:
                // These are the trailers of a call.
                break;
            case DataFrameType when frame.PayloadLength > 0:
                // The body of a call is free. An empty data frame counts as a control frame, in the default case.
                break;
            case ResetStreamFrameType when frame.StreamId <= freeResetThreshold.MaxStreamId:
                // The call has run long enough for a free reset.
                break;
            case ResetStreamFrameType:
                earlyResets++;
                break;
            case GoAwayFrameType:
                HasReceivedGoAway = true;
                controlFrames++;
                break;
            default:
                controlFrames++;
                break;
        }
    }

    private readonly record struct FrameHeader(int PayloadLength, byte Type, int StreamId);
}
