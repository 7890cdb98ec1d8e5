using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Reads and writes small JSON files with a checksum. The first line holds the kind, the version and the SHA-256 of the
/// JSON that follows.
/// </summary>
internal static class CheckedFile
{
    private const int MaxFileBytes = 1 << 20;

    /// <summary>Writes the file durably.</summary>
    public static void Write<T>(string path, string kind, int version, T content, JsonTypeInfo<T> type) =>
        DurableFile.Write(path, Encode(kind, version, content, type));

    /// <summary>Encodes the content with its header line.</summary>
    public static byte[] Encode<T>(string kind, int version, T content, JsonTypeInfo<T> type)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(content, type);
        return [.. Encoding.ASCII.GetBytes(FormatHeader(kind, version, json)), .. json];
    }

    /// <summary>Reads the file.</summary>
    /// <exception cref="DataDirectoryException">It is damaged, of another kind, or of a newer version.</exception>
    public static T Read<T>(string path, string kind, int version, JsonTypeInfo<T> type)
        where T : class
    {
        var length = new FileInfo(path).Length;
        return length <= MaxFileBytes
            ? Decode(File.ReadAllBytes(path), path, kind, version, type)
            : throw DataDirectoryException.Damaged($"{path} is damaged: it is too large ({length} bytes)");
    }

    /// <summary>Verifies the header line and decodes the content.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="name">The file's name in error messages.</param>
    /// <param name="kind">The expected kind.</param>
    /// <param name="version">The newest version that this program knows.</param>
    /// <param name="type">How to read the JSON.</param>
    /// <exception cref="DataDirectoryException">It is damaged, of another kind, or of a newer version.</exception>
    public static T Decode<T>(ReadOnlySpan<byte> bytes, string name, string kind, int version, JsonTypeInfo<T> type)
        where T : class
    {
        var end = bytes.IndexOf((byte)'\n');
        var headerFields = end < 0 ? [] : Encoding.ASCII.GetString(bytes[..end]).Split(' ');
        if (headerFields.Length != 3 || headerFields[0] != kind || !int.TryParse(headerFields[1], out var fileVersion) || fileVersion < 1)
        {
            throw DataDirectoryException.Damaged($"{name} is damaged: it has no valid {kind} header");
        }

        if (fileVersion > version)
        {
            throw new DataDirectoryException(
                $"{name} has version {fileVersion}, but this program knows versions up to {version}: run the newer program");
        }

        var json = bytes[(end + 1)..];
        if (FormatHeader(kind, fileVersion, json) != Encoding.ASCII.GetString(bytes[..(end + 1)]))
        {
            throw DataDirectoryException.Damaged($"{name} is damaged: its checksum does not match");
        }

        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw DataDirectoryException.Damaged($"{name} is damaged: it is empty");
        }
        catch (JsonException e)
        {
            throw DataDirectoryException.Damaged($"{name} is damaged: {e.Message}", e);
        }
    }

    private static string FormatHeader(string kind, int version, ReadOnlySpan<byte> json) =>
        $"{kind} {version} {Convert.ToHexStringLower(SHA256.HashData(json))}\n";
}
