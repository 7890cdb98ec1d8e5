using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Reads documents that begin with their version, so that a newer format is not mistaken for damage.</summary>
internal static class VersionedJson
{
    /// <summary>Reads a document.</summary>
    /// <param name="utf8">The bytes of the document, without anything before or after.</param>
    /// <param name="typeInfo">The JSON metadata of the document's type.</param>
    /// <param name="documentName">The document's name in errors, such as "log entry".</param>
    /// <param name="maxVersion">The newest version that can be read.</param>
    /// <exception cref="UnreadableStateException">The document is damaged or from a newer version.</exception>
    public static T Read<T>(in ReadOnlySequence<byte> utf8, JsonTypeInfo<T> typeInfo, string documentName, int maxVersion)
        where T : class
    {
        try
        {
            ValidateVersion(utf8, documentName, maxVersion);

            // Pass the bytes directly. Given a Utf8JsonReader, Deserialize would make an extra pass over the whole
            // document to find its end.
            var bytes = utf8.IsSingleSegment ? utf8.FirstSpan : utf8.ToArray();
            return JsonSerializer.Deserialize(bytes, typeInfo)
                ?? throw new UnreadableStateException($"{documentName} is null");
        }
        catch (JsonException exception)
        {
            var line = exception.LineNumber ?? 0;
            var offset = exception.BytePositionInLine ?? 0;
            throw new UnreadableStateException(
                $"{documentName} is damaged at line {line}, byte {offset}, "
                + $"path '{exception.Path}': {exception.Message}",
                exception);
        }
        catch (Exception exception) when (exception is NotSupportedException or InvalidOperationException
            && exception.GetBaseException() is not OutOfMemoryException)
        {
            // The serializer throws these exceptions, instead of JsonException, for a command without a type
            // discriminator and for an unpaired surrogate in a name.
            throw new UnreadableStateException($"{documentName} is damaged: {exception.Message}", exception);
        }
    }

    private static void ValidateVersion(in ReadOnlySequence<byte> utf8, string documentName, int maxVersion)
    {
        if (ReadVersion(utf8) is not { } version)
        {
            throw new UnreadableStateException($"{documentName} does not begin with its version");
        }

        if (version > maxVersion)
        {
            throw new UnreadableStateException(
                $"{documentName} was written by a newer version of the program: its format is {version}, "
                + $"but this program supports only formats up to {maxVersion}")
            {
                IsFeatureLevelTooHigh = true,
            };
        }
    }

    // Returns null unless the document begins with {"version": and a positive integer.
    private static int? ReadVersion(in ReadOnlySequence<byte> utf8)
    {
        var reader = new Utf8JsonReader(utf8);
        var isAtVersionNumber = TryReadToken(ref reader, JsonTokenType.StartObject)
            && TryReadToken(ref reader, JsonTokenType.PropertyName)
            && reader.ValueTextEquals("version"u8)
            && TryReadToken(ref reader, JsonTokenType.Number);
        if (isAtVersionNumber && reader.TryGetInt32(out var version))
        {
            return version > 0 ? version : null;
        }

        return null;
    }

    private static bool TryReadToken(ref Utf8JsonReader reader, JsonTokenType expected) =>
        reader.Read() && reader.TokenType == expected;
}
