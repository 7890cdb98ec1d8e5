using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// A block of consecutive snapshot lines. Parsing is the slowest part of reading a snapshot, so a caller may parse
/// several chunks in parallel.
/// </summary>
/// <remarks>
/// The snapshot's reader fills a chunk with raw lines, has it parsed, takes the result, and resets the chunk for reuse.
/// </remarks>
public sealed class SnapshotChunk
{
    private const int TargetSizeBytes = 64 * 1024;

    // Leaves room for the line that crosses the target size, and still stays off the large object heap.
    private const int BufferSizeBytes = TargetSizeBytes + (8 * 1024);

    private readonly ArrayBufferWriter<byte> bytes = new(BufferSizeBytes);
    private readonly List<int> lineEndOffsets = [];
    private readonly List<SnapshotLine> parsedLines = [];
    private readonly ShardLineReader shardReader = new();
    private readonly bool omitsInitialValues;

    // How much of the snapshot comes before this chunk. Reset sets both.
    private long linesBefore;
    private long bytesBefore;

    /// <summary>Creates an empty chunk.</summary>
    /// <param name="omitsInitialValues">
    /// Whether the snapshot omits properties that still have their initial value. See
    /// <see cref="Level2.CompactSnapshots"/>.
    /// </param>
    internal SnapshotChunk(bool omitsInitialValues) => this.omitsInitialValues = omitsInitialValues;

    /// <summary>
    /// The JSON metadata for reading lines. A property that is missing from a line keeps its initial value.
    /// </summary>
    internal static JsonTypeInfo<SnapshotLine> LineTypeInfo { get; } = SnapshotLineJson.CreateTypeInfo();

    /// <summary>The parsed lines, up to the first damaged line.</summary>
    internal IReadOnlyList<SnapshotLine> ParsedLines => parsedLines;

    /// <summary>
    /// Why the first damaged line could not be read or parsed; null if there is no error. The snapshot's reader throws
    /// the error after it has taken <see cref="ParsedLines"/>, so a chunk with an error is never reused.
    /// </summary>
    internal UnreadableStateException? Error { get; private set; }

    /// <summary>Whether the chunk has neither a raw line nor a read error to pass on.</summary>
    internal bool IsEmpty => lineEndOffsets.Count == 0 && Error is null;

    internal bool IsFull => bytes.WrittenCount >= TargetSizeBytes;

    internal ReadOnlySpan<byte> AllBytes => bytes.WrittenSpan;

    /// <summary>Parses the raw lines. Errors are stored, and thrown later when the chunks are combined.</summary>
    public SnapshotChunk Parse()
    {
        try
        {
            parsedLines.Capacity = lineEndOffsets.Count;
            for (var i = 0; i < lineEndOffsets.Count; i++)
            {
                parsedLines.Add(ParseLine(i));
            }
        }
        catch (UnreadableStateException exception)
        {
            Error = exception;
        }

        return this;
    }

    /// <summary>Empties the chunk, so that its memory can be used again.</summary>
    internal void Reset(long precedingLines, long precedingBytes)
    {
        linesBefore = precedingLines;
        bytesBefore = precedingBytes;
        bytes.ResetWrittenCount();
        lineEndOffsets.Clear();
        parsedLines.Clear();
    }

    /// <inheritdoc cref="ShardLineReader.KnownAddresses"/>
    internal void UseKnownAddresses(IdDictionary<string> addresses) => shardReader.KnownAddresses = addresses;

    internal void AddRawLine(ReadOnlySpan<byte> line)
    {
        bytes.Write(line);
        lineEndOffsets.Add(bytes.WrittenCount);
    }

    /// <summary>Records that the next raw line could not be read from the stream.</summary>
    internal void RecordReadError(UnreadableStateException error) => Error = error;

    /// <summary>The bytes of the first <paramref name="count"/> lines.</summary>
    internal ReadOnlySpan<byte> GetBytesOfFirstLines(int count) => bytes.WrittenSpan[..GetLineOffset(count)];

    /// <summary>Converts an index in this chunk to a one-based line number in the snapshot.</summary>
    internal long GetLineNumber(int lineIndex) => linesBefore + lineIndex + 1;

    internal UnreadableStateException CreateDamageError(int lineIndex, string problem, Exception? cause = null)
    {
        var lineNumber = GetLineNumber(lineIndex);
        var offsetInSnapshot = bytesBefore + GetLineOffset(lineIndex);
        return new($"snapshot: line {lineNumber} (byte {offsetInSnapshot}) is damaged: {problem}", cause);
    }

    private SnapshotLine ParseLine(int lineIndex)
    {
        var json = GetLineBytes(lineIndex);

        // Most lines are shards. They have a faster reader, which expects initial values to be omitted.
        if (omitsInitialValues && shardReader.TryRead(json) is { } shard)
        {
            return new SnapshotLine { Shard = shard };
        }

        try
        {
            var parsed = JsonSerializer.Deserialize(json, LineTypeInfo)
                ?? throw CreateDamageError(lineIndex, "it is null");
            return parsed.Shard is null ? parsed : parsed with { Shard = shardReader.Deduplicate(parsed.Shard) };
        }
        catch (JsonException exception)
        {
            var offsetInLine = exception.BytePositionInLine ?? 0;
            var problem = $"at byte {offsetInLine} of the line, path '{exception.Path}': {exception.Message}";
            throw CreateDamageError(lineIndex, problem, exception);
        }
        catch (InvalidOperationException exception) when (exception.GetBaseException() is not OutOfMemoryException)
        {
            // The parser throws this exception, instead of JsonException, for an unpaired surrogate in a name.
            throw CreateDamageError(lineIndex, exception.Message, exception);
        }
    }

    private int GetLineOffset(int lineIndex) => lineIndex == 0 ? 0 : lineEndOffsets[lineIndex - 1];

    private ReadOnlySpan<byte> GetLineBytes(int lineIndex) =>
        bytes.WrittenSpan[GetLineOffset(lineIndex)..lineEndOffsets[lineIndex]];
}
