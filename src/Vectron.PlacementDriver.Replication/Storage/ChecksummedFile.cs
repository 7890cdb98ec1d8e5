using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Reads and writes small JSON files with a checksum. The first line holds the kind, the version and the SHA-256 of the
/// JSON that follows.
/// </summary>
internal static class ChecksummedFile
{
    /// <summary>Writes the file durably.</summary>
    public static void Write<T>(string path, string kind, int version, T content, JsonTypeInfo<T> typeInfo) =>
        DurableFile.Write(path, Encode(kind, version, content, typeInfo));

    /// <summary>Encodes the content with its header line.</summary>
    public static byte[] Encode<T>(string kind, int version, T content, JsonTypeInfo<T> typeInfo)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(content, typeInfo);
        return [.. Encoding.ASCII.GetBytes(FormatHeader(kind, version, json)), .. json];
    }

    /// <summary>Reads the file.</summary>
    /// <exception cref="DataDirectoryException">The file is damaged, of the wrong kind, or too new.</exception>
    public static T Read<T>(string path, string kind, int maxVersion, JsonTypeInfo<T> typeInfo)
        where T : class
    {
        var length = new FileInfo(path).Length;
        if (length > FileSizeLimit.NodeRecord.MaxBytes)
        {
            throw DataDirectoryException.CreateForDamage($"{path} is damaged: it is too large ({length} bytes)");
        }

        return Decode(FileSizeLimit.NodeRecord.ReadBytes(path), path, kind, maxVersion, typeInfo);
    }

    /// <summary>Verifies the header line and decodes the content.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="name">The file's name in error messages.</param>
    /// <param name="kind">The expected kind.</param>
    /// <param name="maxVersion">The newest version that this program supports.</param>
    /// <param name="typeInfo">How to read the JSON.</param>
    /// <exception cref="DataDirectoryException">The file is damaged, of the wrong kind, or too new.</exception>
    public static T Decode<T>(ReadOnlySpan<byte> bytes, string name, string kind, int maxVersion, JsonTypeInfo<T> typeInfo)
        where T : class
    {
        // The header includes its newline. In a file without a newline, the header is empty.
        var headerLength = bytes.IndexOf((byte)'\n') + 1;
        var header = Encoding.ASCII.GetString(bytes[..headerLength]);
        if (ParseVersion(header, kind) is not { } fileVersion)
        {
            throw DataDirectoryException.CreateForDamage($"{name} is damaged: it has no valid {kind} header");
        }

        if (fileVersion > maxVersion)
        {
            throw new DataDirectoryException(
                $"{name} has version {fileVersion}, but this program knows versions up to {maxVersion}: run the newer program");
        }

        var json = bytes[headerLength..];
        if (header != FormatHeader(kind, fileVersion, json))
        {
            throw DataDirectoryException.CreateForDamage($"{name} is damaged: its checksum does not match");
        }

        try
        {
            var content = JsonSerializer.Deserialize(json, typeInfo);
            return content ?? throw DataDirectoryException.CreateForDamage($"{name} is damaged: it is empty");
        }
        catch (JsonException e)
        {
            throw DataDirectoryException.CreateForDamage($"{name} is damaged: {e.Message}", e);
        }
    }

    // Returns null if the header is malformed or of another kind.
    private static int? ParseVersion(string header, string expectedKind)
    {
        if (header.Split(' ') is not [var kind, var versionText, _])
        {
            return null;
        }

        if (kind != expectedKind)
        {
            return null;
        }

        var isValidVersion = int.TryParse(versionText, out var version) && version >= 1;
        return isValidVersion ? version : null;
    }

    private static string FormatHeader(string kind, int version, ReadOnlySpan<byte> json) =>
        $"{kind} {version} {Convert.ToHexStringLower(SHA256.HashData(json))}\n";
}
