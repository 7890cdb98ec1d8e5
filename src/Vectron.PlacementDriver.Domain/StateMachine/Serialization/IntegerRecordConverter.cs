using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// A fast JSON converter for small records whose members are all unsigned integers. It writes the same JSON as the
/// default converter. Speed matters because a heartbeat has one or two such records for each of the worker's replicas.
/// </summary>
/// <param name="memberNames">The names of the members, in the order in which they are written.</param>
internal abstract class IntegerRecordConverter<T>(params string[] memberNames) : JsonConverter<T>
    where T : struct
{
    private readonly JsonEncodedText[] encodedNames = [.. memberNames.Select(name => JsonEncodedText.Encode(name))];

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        Span<ulong> numbers = stackalloc ulong[encodedNames.Length];

        // Bit i is set once member i has been read.
        var seenMemberMask = 0;
        if (reader.TokenType == JsonTokenType.StartObject)
        {
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var memberIndex = FindMemberIndex(ref reader, seenMemberMask);
                if (memberIndex < 0)
                {
                    // The member is unknown or repeated. The check after the loop reports the error.
                    break;
                }

                _ = reader.Read();
                numbers[memberIndex] = reader.TokenType == JsonTokenType.Number && reader.TryGetUInt64(out var number)
                    ? number
                    : throw new JsonException($"expected a whole number from 0 to {ulong.MaxValue}");
                seenMemberMask |= 1 << memberIndex;
            }
        }

        var hasAllMembers = seenMemberMask == (1 << encodedNames.Length) - 1;
        return reader.TokenType == JsonTokenType.EndObject && hasAllMembers
            ? Create(numbers)
            : throw new JsonException($"expected an object with exactly these members: {string.Join(", ", memberNames)}");
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        Span<ulong> numbers = stackalloc ulong[encodedNames.Length];
        CopyMembers(value, numbers);
        writer.WriteStartObject();
        for (var i = 0; i < encodedNames.Length; i++)
        {
            writer.WriteNumber(encodedNames[i], numbers[i]);
        }

        writer.WriteEndObject();
    }

    /// <summary>Creates a value from its members.</summary>
    protected abstract T Create(ReadOnlySpan<ulong> numbers);

    /// <summary>Copies the members of a value into <paramref name="numbers"/>.</summary>
    protected abstract void CopyMembers(T value, Span<ulong> numbers);

    // Members mostly come in the order in which they are written, so the first unread member usually matches.
    private int FindMemberIndex(ref Utf8JsonReader reader, int seenMemberMask)
    {
        for (var i = 0; i < encodedNames.Length; i++)
        {
            if ((seenMemberMask & (1 << i)) == 0 && reader.ValueTextEquals(encodedNames[i].EncodedUtf8Bytes))
            {
                return i;
            }
        }

        return -1;
    }
}
