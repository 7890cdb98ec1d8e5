using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Counts the frames that a client sends on an HTTP/2 connection (RFC 9113, section 4.1) as the server reads them.
/// Reading pauses when the connection's <see cref="FrameBudget"/> is spent, so that a flood waits in the client's own
/// buffers. HEADERS frames and DATA frames with a body are free, because they carry the calls.
/// </summary>
/// <param name="inner">Where the bytes come from.</param>
/// <param name="budget">The frames that the connection may send.</param>
/// <param name="pause">Called with the time to wait when the budget is spent; reading continues afterwards.</param>
internal sealed class Http2FrameLimiter(PipeReader inner, FrameBudget budget, Func<TimeSpan, Task> pause) : PipeReader
{
    private const int HeaderBytes = 9;
    private const int StreamOffset = 5;
    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte ResetStream = 3;

    // "PRI * HTTP/2.0", two line ends, "SM", two line ends.
    private const int PrefaceBytes = 24;

    private readonly byte[] header = new byte[HeaderBytes];
    private int headerBytesRead;
    private int newestStreamId;
    private int oldStreamId;
    private long bytesToSkip = PrefaceBytes;
    private long countedBytes;
    private ReadOnlySequence<byte> buffer;

    /// <inheritdoc/>
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await inner.ReadAsync(cancellationToken);
        var wait = Measure(result);
        if (wait > TimeSpan.Zero)
        {
            await pause(wait);
        }

        return result;
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        var isRead = inner.TryRead(out result);
        if (isRead)
        {
            // A synchronous read cannot wait. The next asynchronous read waits instead.
            Measure(result);
        }

        return isRead;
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

    private TimeSpan Measure(ReadResult result)
    {
        buffer = result.Buffer;
        oldStreamId = budget.Settle(newestStreamId);
        var (frames, resets) = (0, 0);
        foreach (var segment in buffer.Slice(countedBytes))
        {
            Count(segment.Span, ref frames, ref resets);
        }

        countedBytes = buffer.Length;
        return budget.Spend(frames, resets);
    }

    private void Count(ReadOnlySpan<byte> bytes, ref int frames, ref int resets)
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

            var taken = Math.Min(HeaderBytes - headerBytesRead, bytes.Length);
            bytes[..taken].CopyTo(header.AsSpan(headerBytesRead));
            headerBytesRead += taken;
            bytes = bytes[taken..];
            if (headerBytesRead == HeaderBytes)
            {
                headerBytesRead = 0;
                bytesToSkip = (header[0] << 16) | (header[1] << 8) | header[2];
                var stream = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(StreamOffset)) & int.MaxValue;
                switch (header[3])
                {
                    case Headers:
                        newestStreamId = Math.Max(newestStreamId, stream);
                        break;
                    case Data when bytesToSkip > 0:
                        break;
                    case ResetStream:
                        resets += stream > oldStreamId ? 1 : 0;
                        break;
                    default:
                        frames++;
                        break;
                }
            }
        }
    }
}
