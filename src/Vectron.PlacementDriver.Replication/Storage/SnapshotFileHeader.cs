using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>The first line of a snapshot file. Its length is fixed, so that it can be written last.</summary>
/// <param name="Index">The last entry that the snapshot contains, above 0.</param>
/// <param name="Term">That entry's term.</param>
/// <param name="Length">Bytes of state after the header.</param>
/// <param name="Seal">A SHA-256 over the other header fields plus the hash of the state, as 64 lower-case hex digits.</param>
internal sealed record SnapshotFileHeader(long Index, long Term, long Length, string Seal)
{
    /// <summary>Bytes of the header.</summary>
    public const int Size = 17 + 3 + (3 * (NumberWidth + 1)) + HashWidth;

    private const string Kind = "vectron-snapshot ";
    private const int Version = 1;
    private const int NumberWidth = 20;
    private const int HashWidth = 65;

    /// <summary>Creates the header for a state.</summary>
    /// <param name="index">The last entry that it contains.</param>
    /// <param name="term">That entry's term.</param>
    /// <param name="length">The state's size in bytes.</param>
    /// <param name="hash">The state's SHA-256.</param>
    public static SnapshotFileHeader For(long index, long term, long length, string hash)
    {
        var hashInput = string.Create(CultureInfo.InvariantCulture, $"{Version} {index} {term} {length} {hash}");
        return new SnapshotFileHeader(index, term, length, Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(hashInput))));
    }

    /// <summary>The header's bytes.</summary>
    public byte[] Encode() => Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{Kind}{Version:D2} {Index:D20} {Term:D20} {Length:D20} {Seal}\n"));

    /// <summary>Reads a header.</summary>
    /// <exception cref="DataDirectoryException">It is damaged or of a newer version.</exception>
    public static SnapshotFileHeader Decode(ReadOnlySpan<byte> bytes, string name)
    {
        var text = Encoding.ASCII.GetString(bytes);
        var parts = text.TrimEnd('\n').Split(' ');
        if (text.Length != Size || parts.Length != 6 || !text.StartsWith(Kind, StringComparison.Ordinal)
            || !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            || version < 1)
        {
            throw DataDirectoryException.Damaged($"{name} is damaged: it has no valid snapshot header");
        }

        if (version > Version)
        {
            throw new DataDirectoryException(
                $"{name} has version {version}, but this program knows versions up to {Version}: run the newer program");
        }

        return TryParseNumber(parts[2], out var index) && TryParseNumber(parts[3], out var term) && TryParseNumber(parts[4], out var length)
            ? new SnapshotFileHeader(index, term, length, parts[5])
            : throw DataDirectoryException.Damaged($"{name} is damaged: its header has an invalid index, term or length");
    }

    private static bool TryParseNumber(string text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
