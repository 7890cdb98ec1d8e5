using System.Security.Cryptography;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Reads and writes whole states as JSON: one line for the header, one line per object in a fixed order, and a last
/// line with the number of lines and their SHA-256. The bytes are canonical: equal states give equal bytes on every
/// node.
/// </summary>
public static class SnapshotCodec
{
    /// <summary>Writes a state in chunks, so that memory use stays bounded. Neither flushes nor closes the stream.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="output">Receives the bytes.</param>
    /// <param name="newestLevel">
    /// The highest feature level that the reader supports. Members from higher levels are left out, and messages become
    /// text.
    /// </param>
    public static void Write(PlacementSnapshot snapshot, Stream output, int newestLevel = FeatureLevels.Newest)
    {
        using var writer = new SnapshotWriter(output, Math.Clamp(newestLevel, FeatureLevels.First, snapshot.FeatureLevel), withMessages: true);
        writer.Write(snapshot);
    }

    /// <summary>Reads a state up to the end of the stream and verifies it against the last line.</summary>
    /// <exception cref="UnreadableStateException">Damaged, cut short, or written by a newer version.</exception>
    /// <param name="input">The stream, which is read to its end.</param>
    /// <param name="maxBytes">The maximum number of bytes. A longer snapshot is an error.</param>
    /// <param name="newestLevel">The highest feature level that is accepted.</param>
    public static PlacementSnapshot Read(
        Stream input, long maxBytes = long.MaxValue, int newestLevel = FeatureLevels.Newest)
    {
        using var reader = new SnapshotReader(input, maxBytes, newestLevel, pieces => pieces.Select(piece => piece.Parse()));
        return reader.Read();
    }

    /// <summary>Reads a state like the other overload, and lets the caller parse it on several threads.</summary>
    /// <exception cref="UnreadableStateException">Damaged, cut short, or written by a newer version.</exception>
    /// <param name="input">The stream, which is read to its end.</param>
    /// <param name="parse">Calls <see cref="SnapshotPiece.Parse"/> on each piece and returns the pieces in order.</param>
    public static PlacementSnapshot Read(Stream input, Func<IEnumerable<SnapshotPiece>, IEnumerable<SnapshotPiece>> parse)
    {
        using var reader = new SnapshotReader(input, long.MaxValue, FeatureLevels.Newest, parse);
        return reader.Read();
    }

    /// <summary>SHA-256 of the canonical bytes, in lower-case hex. Nodes compare a <see cref="StateHash"/> instead.</summary>
    public static string Hash(PlacementSnapshot snapshot) => Hash(snapshot, withMessages: true);

    internal static string HashWithoutMessages(PlacementSnapshot snapshot) => Hash(snapshot, withMessages: false);

    private static string Hash(PlacementSnapshot snapshot, bool withMessages)
    {
        using var sha = SHA256.Create();
        using (var hashing = new CryptoStream(Stream.Null, sha, CryptoStreamMode.Write))
        using (var writer = new SnapshotWriter(hashing, snapshot.FeatureLevel, withMessages))
        {
            writer.Write(snapshot);
        }

        return Convert.ToHexStringLower(sha.Hash!);
    }
}
