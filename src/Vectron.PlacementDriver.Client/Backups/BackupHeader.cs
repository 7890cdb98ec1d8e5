using System.Text.Json;

namespace Vectron.PlacementDriver.Client.Backups;

/// <summary>Reads the header of a backup file.</summary>
internal static class BackupHeader
{
    /// <summary>
    /// Reads the format version at the start of the first line. Returns 0 if the version is missing. Such a file is
    /// invalid, and the cluster will reject it.
    /// </summary>
    public static uint ReadVersion(ReadOnlySpan<byte> firstBytes)
    {
        var reader = new Utf8JsonReader(firstBytes, isFinalBlock: false, default);
        try
        {
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
            {
                return 0;
            }

            var hasProperty = reader.Read() && reader.TokenType == JsonTokenType.PropertyName;
            if (!hasProperty || !reader.ValueTextEquals("version"u8))
            {
                return 0;
            }

            if (!reader.Read() || reader.TokenType != JsonTokenType.Number)
            {
                return 0;
            }

            return reader.TryGetUInt32(out var version) ? version : 0;
        }
        catch (JsonException)
        {
            return 0;
        }
    }
}
