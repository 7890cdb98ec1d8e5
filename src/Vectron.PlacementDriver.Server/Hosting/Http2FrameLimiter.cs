using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Counts the frames that a client sends on an HTTP/2 connection (RFC 9113, section 4.1) as the server reads them.
/// Reading pauses when the connection's <see cref="FrameBudget"/> is spent, so that excess frames pile up in the
/// client's own buffers. HEADERS frames and non-empty DATA frames are not counted, because they carry the calls.
/// </summary>
/// <param name="inner">The underlying reader.</param>
/// <param name="budget">Limits the frames that the client may send.</param>
/// <param name="pauseAsync">Called with the time to wait when the budget is spent; reading continues afterwards.</param>
internal sealed class Http2FrameLimiter(PipeReader inner, FrameBudget budget, Func<TimeSpan, Task> pauseAsync) : PipeReader
{
    private const int FrameHeaderBytes = 9;
    private const int StreamIdOffset = 5;
    private const byte DataFrameType = 0;
    private const byte HeadersFrameType = 1;
    private const byte ResetStreamFrameType = 3;
    private const byte GoAwayFrameType = 7;

    // The length of the HTTP/2 connection preface: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".
    private const int PrefaceBytes = 24;

    private readonly byte[] header = new byte[FrameHeaderBytes];
    private int headerBytesRead;
    private int newestStreamId;

    // Streams up to this id are old enough that resetting them is not charged to the budget.
    private int maxFreeResetStreamId;
    private long bytesToSkip = PrefaceBytes;

    // The bytes at the start of the buffer that were already counted. A read returns unconsumed bytes again.
    private long countedBytes;

    private ReadOnlySequence<byte> buffer;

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
        countedBytes -= buffer.Slice(buffer.Start, consumed).Length;
        inner.AdvanceTo(consumed, examined);
    }

    /// <inheritdoc/>
    public override void CancelPendingRead() => inner.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    private TimeSpan ChargeBudget(ReadResult result)
    {
        buffer = result.Buffer;
        maxFreeResetStreamId = budget.UpdateFreeResetThreshold(newestStreamId);
        var (frames, resets) = (0, 0);
        foreach (var segment in buffer.Slice(countedBytes))
        {
            CountFrames(segment.Span, ref frames, ref resets);
        }

        countedBytes = buffer.Length;
        return budget.Spend(frames, resets);
    }

    // Alternates between collecting a frame's header and skipping its payload. Either may span several calls.
    private void CountFrames(ReadOnlySpan<byte> bytes, ref int frames, ref int resets)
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
                headerBytesRead = 0;

                // A frame header has the payload's length (three bytes), the type (one byte), the flags (one byte)
                // and the stream id (four bytes, of which the top bit is reserved).
                var payloadLength = (header[0] << 16) | (header[1] << 8) | header[2];
                var frameType = header[3];
                bytesToSkip = payloadLength;
                var streamId = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(StreamIdOffset)) & int.MaxValue;
                switch (frameType)
                {
                    case HeadersFrameType:
                        newestStreamId = Math.Max(newestStreamId, streamId);
                        break;
                    case DataFrameType when payloadLength > 0:
                        break;
                    case ResetStreamFrameType:
                        resets += streamId > maxFreeResetStreamId ? 1 : 0;
                        break;
                    default:
                        HasReceivedGoAway |= frameType == GoAwayFrameType;
                        frames++;
                        break;
                }
            }
        }
    }
}
