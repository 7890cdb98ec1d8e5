using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Reads documents that begin with their version, so that a newer format is not mistaken for damage.</summary>
internal static class VersionedJson
{
    /// <summary>Reads a document.</summary>
    /// <param name="utf8">The bytes of the document, without anything before or after.</param>
    /// <param name="type">What to read.</param>
    /// <param name="name">The document's name in errors, such as "log entry".</param>
    /// <param name="newestVersion">The newest version that can be read.</param>
    /// <exception cref="UnreadableStateException">Damaged, or written by a newer version.</exception>
    public static T Read<T>(in ReadOnlySequence<byte> utf8, JsonTypeInfo<T> type, string name, int newestVersion)
        where T : class
    {
        try
        {
            RequireVersion(utf8, name, newestVersion);

            // The Utf8JsonReader overload would scan the whole document once more, to find its end.
            return JsonSerializer.Deserialize(utf8.IsSingleSegment ? utf8.FirstSpan : utf8.ToArray(), type)
                ?? throw new UnreadableStateException($"{name} is null");
        }
        catch (JsonException damage)
        {
            throw new UnreadableStateException(
                $"{name} is damaged at line {damage.LineNumber ?? 0}, byte {damage.BytePositionInLine ?? 0}, "
                + $"path '{damage.Path}': {damage.Message}",
                damage);
        }
        catch (Exception damage) when (damage is NotSupportedException or InvalidOperationException)
        {
            // Thrown for a command without its type, and for half a surrogate pair in a name, which the parser treats
            // as a programming error.
            throw new UnreadableStateException($"{name} is damaged: {damage.Message}", damage);
        }
    }

    private static void RequireVersion(in ReadOnlySequence<byte> utf8, string name, int newestVersion)
    {
        var reader = new Utf8JsonReader(utf8);
        if (!reader.Read()
            || reader.TokenType != JsonTokenType.StartObject
            || !reader.Read()
            || reader.TokenType != JsonTokenType.PropertyName
            || !reader.ValueTextEquals("version"u8)
            || !reader.Read()
            || reader.TokenType != JsonTokenType.Number
            || !reader.TryGetInt32(out var version)
            || version < 1)
        {
            throw new UnreadableStateException($"{name} does not begin with its version");
        }

        if (version > newestVersion)
        {
            throw new UnreadableStateException(
                $"{name} was written by a newer version of the program: its format is {version}, "
                + $"but this program supports only formats up to {newestVersion}")
            {
                IsOfHigherLevel = true,
            };
        }
    }
}
