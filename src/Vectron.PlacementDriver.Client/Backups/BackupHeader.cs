using System.Text.Json;

namespace Vectron.PlacementDriver.Client.Backups;

/// <summary>Reads the header of a backup file.</summary>
internal static class BackupHeader
{
    private const uint MissingVersion = 0;

    /// <summary>
    /// Reads the format version at the start of the first line. Returns 0 if the version is missing. Such a file is
    /// invalid, and the cluster will reject it.
    /// </summary>
    public static uint ReadVersion(ReadOnlySpan<byte> firstBytes)
    {
        // A backup starts like this: {"version":7
        var reader = new Utf8JsonReader(firstBytes, isFinalBlock: false, state: default);
        try
        {
            if (ReadToken(ref reader) != JsonTokenType.StartObject)
            {
                return MissingVersion;
            }

            if (ReadToken(ref reader) != JsonTokenType.PropertyName)
            {
                return MissingVersion;
            }

            if (!reader.ValueTextEquals("version"u8))
            {
                return MissingVersion;
            }

            if (ReadToken(ref reader) != JsonTokenType.Number)
            {
                return MissingVersion;
            }

            return reader.TryGetUInt32(out var version) ? version : MissingVersion;
        }
        catch (JsonException)
        {
            return MissingVersion;
        }
    }

    private static JsonTokenType ReadToken(ref Utf8JsonReader reader) =>
        reader.Read() ? reader.TokenType : JsonTokenType.None;
}
