namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Splits a stream into lines and tracks the current line number and byte offset.</summary>
internal sealed class SnapshotLineReader(Stream input, long maxBytes)
{
    // The longest possible line describes a worker that holds every shard of the largest cluster, at 8 bytes per shard.
    private const int MaxLineBytes = 64 * 1024 * 1024;

    private byte[] buffer = new byte[128 * 1024];

    // The bytes in buffer[start..end] have been read from the input, but not yet returned as lines.
    private int start;
    private int end;
    private bool isInputExhausted;

    /// <summary>The one-based number of the last line returned.</summary>
    public long LineNumber { get; private set; }

    /// <summary>Where the next line begins, in bytes from the start of the snapshot.</summary>
    public long BytesConsumed { get; private set; }

    /// <summary>
    /// Returns the next line, including its line feed, or an empty span at the end of the stream. The span is valid
    /// until the next call.
    /// </summary>
    /// <exception cref="UnreadableStateException">The last line is incomplete, or a line is far too long.</exception>
    public ReadOnlySpan<byte> ReadLine()
    {
        var searchedBytes = 0;
        while (true)
        {
            var unread = buffer.AsSpan(start, end - start);
            var lineFeedIndex = unread[searchedBytes..].IndexOf((byte)'\n');
            if (lineFeedIndex >= 0)
            {
                var lineLength = searchedBytes + lineFeedIndex + 1;
                return ConsumeLine(lineLength);
            }

            searchedBytes = unread.Length;
            if (isInputExhausted)
            {
                return unread.IsEmpty
                    ? []
                    : throw new UnreadableStateException($"snapshot: cut short in line {LineNumber + 1}, byte {BytesConsumed}");
            }

            FillBuffer();
        }
    }

    private ReadOnlySpan<byte> ConsumeLine(int length)
    {
        var line = buffer.AsSpan(start, length);
        LineNumber++;
        BytesConsumed += length;
        start += length;
        return line;
    }

    private void FillBuffer()
    {
        if (start > 0)
        {
            // Move the incomplete line to the front of the buffer.
            buffer.AsSpan(start, end - start).CopyTo(buffer);
            end -= start;
            start = 0;
        }

        if (end == buffer.Length)
        {
            if (end >= MaxLineBytes)
            {
                throw new UnreadableStateException($"snapshot: line {LineNumber + 1} is longer than {MaxLineBytes} bytes");
            }

            Array.Resize(ref buffer, buffer.Length * 2);
        }

        if (BytesConsumed + end > maxBytes)
        {
            throw new UnreadableStateException($"snapshot: the data is longer than {maxBytes} bytes");
        }

        var bytesRead = input.Read(buffer, end, buffer.Length - end);
        end += bytesRead;
        isInputExhausted = bytesRead == 0;
    }
}
