using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>The first line of a snapshot file. Its length is fixed, so that it can be written last.</summary>
/// <param name="Index">The index of the last entry that the snapshot covers; always positive.</param>
/// <param name="Term">That entry's term.</param>
/// <param name="Length">The size in bytes of the state that follows the header.</param>
/// <param name="Checksum">
/// A SHA-256 hash, as 64 lower-case hex digits. Its input consists of the other header fields and the state's own hash.
/// </param>
internal sealed record SnapshotFileHeader(long Index, long Term, long Length, string Checksum)
{
    /// <summary>
    /// The size of the header in bytes: the prefix, the two-digit version, three numbers and the checksum. Each part
    /// includes the space or newline that follows it.
    /// </summary>
    public const int Size = 17 + 3 + (3 * (NumberWidth + 1)) + HashWidth;

    private const string Prefix = "vectron-snapshot ";
    private const int Version = 1;
    private const int NumberWidth = 20;
    private const int HashWidth = 65;

    /// <summary>Creates the header for a state.</summary>
    /// <param name="index">The index of the last entry that was applied to the state.</param>
    /// <param name="term">That entry's term.</param>
    /// <param name="length">The state's size in bytes.</param>
    /// <param name="hash">The state's SHA-256.</param>
    public static SnapshotFileHeader Create(long index, long term, long length, string hash)
    {
        var hashInput = string.Create(CultureInfo.InvariantCulture, $"{Version} {index} {term} {length} {hash}");
        return new SnapshotFileHeader(index, term, length, Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(hashInput))));
    }

    /// <summary>Encodes the header as bytes.</summary>
    public byte[] Encode() => Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{Prefix}{Version:D2} {Index:D20} {Term:D20} {Length:D20} {Checksum}\n"));

    /// <summary>Reads a header.</summary>
    /// <exception cref="DataDirectoryException">The header is damaged or has a newer format.</exception>
    public static SnapshotFileHeader Decode(ReadOnlySpan<byte> bytes, string sourceName)
    {
        var text = Encoding.ASCII.GetString(bytes);
        var parts = text.TrimEnd('\n').Split(' ');
        var hasHeaderForm = text.Length == Size && parts.Length == 6
            && text.StartsWith(Prefix, StringComparison.Ordinal);
        if (!hasHeaderForm
            || !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var version)
            || version < 1)
        {
            throw DataDirectoryException.CreateForDamage($"{sourceName} is damaged: it has no valid snapshot header");
        }

        if (version > Version)
        {
            throw new DataDirectoryException(
                $"{sourceName} has version {version}, but this program knows versions up to {Version}: run the newer program");
        }

        if (!TryParseNumber(parts[2], out var index)
            || !TryParseNumber(parts[3], out var term)
            || !TryParseNumber(parts[4], out var length))
        {
            throw DataDirectoryException.CreateForDamage(
                $"{sourceName} is damaged: its header has an invalid index, term or length");
        }

        return new SnapshotFileHeader(index, term, length, parts[5]);
    }

    private static bool TryParseNumber(string text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
