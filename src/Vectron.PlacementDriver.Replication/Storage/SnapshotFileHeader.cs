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
    /// <summary>The size of the header in bytes. Its three numbers are the index, the term and the length.</summary>
    public const int Size = PrefixWidth + VersionWidth + (3 * NumberWidth) + ChecksumWidth;

    private const string Prefix = "vectron-snapshot ";
    private const int Version = 1;

    // Each width includes the space or newline that ends the field.
    private const int PrefixWidth = 17;
    private const int VersionWidth = 3;
    private const int NumberWidth = 21;
    private const int ChecksumWidth = 65;

    /// <summary>Creates the header for a state.</summary>
    /// <param name="index">The index of the last entry that was applied to the state.</param>
    /// <param name="term">That entry's term.</param>
    /// <param name="length">The state's size in bytes.</param>
    /// <param name="hash">The state's SHA-256.</param>
    public static SnapshotFileHeader Create(long index, long term, long length, string hash)
    {
        var hashInput = string.Create(CultureInfo.InvariantCulture, $"{Version} {index} {term} {length} {hash}");
        var checksum = SHA256.HashData(Encoding.ASCII.GetBytes(hashInput));
        return new SnapshotFileHeader(index, term, length, Convert.ToHexStringLower(checksum));
    }

    /// <summary>Encodes the header as bytes.</summary>
    public byte[] Encode() => Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{Prefix}{Version:D2} {Index:D20} {Term:D20} {Length:D20} {Checksum}\n"));

    /// <summary>Reads a header.</summary>
    /// <exception cref="DataDirectoryException">The header is damaged or has a newer format.</exception>
    public static SnapshotFileHeader Decode(ReadOnlySpan<byte> bytes, string sourceName)
    {
        var text = Encoding.ASCII.GetString(bytes);
        if (text.Length != Size || !text.StartsWith(Prefix, StringComparison.Ordinal))
        {
            throw CreateInvalidHeaderException(sourceName);
        }

        var fields = text[Prefix.Length..].TrimEnd('\n').Split(' ');
        if (fields is not [var versionText, var indexText, var termText, var lengthText, var checksum])
        {
            throw CreateInvalidHeaderException(sourceName);
        }

        if (!TryParseVersion(versionText, out var version))
        {
            throw CreateInvalidHeaderException(sourceName);
        }

        if (version > Version)
        {
            throw new DataDirectoryException(
                $"{sourceName} has version {version}, but this program knows versions up to {Version}: run the newer program");
        }

        if (!TryParseNumber(indexText, out var index)
            || !TryParseNumber(termText, out var term)
            || !TryParseNumber(lengthText, out var length))
        {
            throw DataDirectoryException.CreateForDamage(
                $"{sourceName} is damaged: its header has an invalid index, term or length");
        }

        return new SnapshotFileHeader(index, term, length, checksum);
    }

    private static DataDirectoryException CreateInvalidHeaderException(string sourceName) =>
        DataDirectoryException.CreateForDamage($"{sourceName} is damaged: it has no valid snapshot header");

    private static bool TryParseVersion(string text, out int version) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out version) && version >= 1;

    private static bool TryParseNumber(string text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
