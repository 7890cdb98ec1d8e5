using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Reads and writes the whole cluster state as JSON Lines: a header, one line per object in a fixed order, and a last
/// line with the line count and a SHA-256 checksum. The output is canonical: equal states produce identical bytes on
/// every node.
/// </summary>
public static class SnapshotCodec
{
    /// <summary>Writes a state in chunks, so that memory use stays bounded. Neither flushes nor closes the stream.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="output">Receives the bytes.</param>
    /// <param name="maxFeatureLevel">
    /// The highest feature level that the reader supports. Properties added at higher levels are left out, and message
    /// codes from higher levels are written as plain text.
    /// </param>
    public static void Write(PlacementSnapshot snapshot, Stream output, int maxFeatureLevel = FeatureLevels.Newest)
    {
        foreach (var part in Encode(snapshot, maxFeatureLevel, SnapshotWriter.DefaultPartBytes))
        {
            output.Write(part.Span);
        }
    }

    /// <summary>Returns the bytes of <see cref="Write"/> in parts, and encodes each only when it is needed.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="maxFeatureLevel">The highest feature level that the reader supports.</param>
    /// <param name="partBytes">A part ends with the line that reaches this size.</param>
    /// <returns>Each part is valid only until the next one is requested.</returns>
    public static IEnumerable<ReadOnlyMemory<byte>> Encode(
        PlacementSnapshot snapshot, int maxFeatureLevel, int partBytes)
    {
        var level = Math.Clamp(maxFeatureLevel, FeatureLevels.First, snapshot.FeatureLevel);
        using var writer = new SnapshotWriter(level, includeMessages: true, partBytes);
        foreach (var part in writer.Encode(snapshot))
        {
            yield return part;
        }
    }

    /// <summary>The number of bytes that <see cref="Write"/> writes for a state.</summary>
    public static long GetLength(PlacementSnapshot snapshot) =>
        Encode(snapshot, snapshot.FeatureLevel, SnapshotWriter.DefaultPartBytes).Sum(part => (long)part.Length);

    /// <summary>Reads a state up to the end of the stream and verifies it against the last line.</summary>
    /// <exception cref="UnreadableStateException">The snapshot is damaged, truncated, or from a newer version.</exception>
    /// <param name="input">The stream, which is read to its end.</param>
    /// <param name="maxBytes">The maximum number of bytes. A longer snapshot is an error.</param>
    /// <param name="maxFeatureLevel">The highest feature level that is accepted.</param>
    public static PlacementSnapshot Read(
        Stream input, long maxBytes = long.MaxValue, int maxFeatureLevel = FeatureLevels.Newest)
    {
        using var reader = new SnapshotReader(input, maxBytes, maxFeatureLevel, ParseSequentially);
        return reader.Read();
    }

    /// <summary>Reads a state like the other overload, and lets the caller parse it on several threads.</summary>
    /// <exception cref="UnreadableStateException">The snapshot is damaged, truncated, or from a newer version.</exception>
    /// <param name="input">The stream, which is read to its end.</param>
    /// <param name="parseChunks">Calls <see cref="SnapshotChunk.Parse"/> on each chunk and returns the chunks in order.</param>
    public static PlacementSnapshot Read(Stream input, Func<IEnumerable<SnapshotChunk>, IEnumerable<SnapshotChunk>> parseChunks)
    {
        using var reader = new SnapshotReader(input, long.MaxValue, FeatureLevels.Newest, parseChunks);
        return reader.Read();
    }

    /// <summary>
    /// Returns the SHA-256 hash of the canonical bytes, in lower-case hex. To compare their states, nodes use
    /// <see cref="StateHash"/> instead of this method.
    /// </summary>
    public static string ComputeHash(PlacementSnapshot snapshot) => ComputeHash(snapshot, includeMessages: true);

    internal static string ComputeHashWithoutMessages(PlacementSnapshot snapshot) => ComputeHash(snapshot, includeMessages: false);

    private static IEnumerable<SnapshotChunk> ParseSequentially(IEnumerable<SnapshotChunk> chunks) =>
        chunks.Select(chunk => chunk.Parse());

    private static string ComputeHash(PlacementSnapshot snapshot, bool includeMessages)
    {
        using var writer = new SnapshotWriter(snapshot.FeatureLevel, includeMessages, SnapshotWriter.DefaultPartBytes);
        foreach (var _ in writer.Encode(snapshot))
        {
            // The writer hashes each part.
        }

        return writer.GetHash();
    }
}
