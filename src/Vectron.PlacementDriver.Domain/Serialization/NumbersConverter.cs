using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Converts small records of whole numbers like the serializer's own converter, but faster. A heartbeat has one or two
/// such records for each replica of its worker.
/// </summary>
/// <param name="members">The names of the members, in the order in which they are written.</param>
internal abstract class NumbersConverter<T>(params string[] members) : JsonConverter<T>
    where T : struct
{
    private readonly JsonEncodedText[] names = [.. members.Select(name => JsonEncodedText.Encode(name))];

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        Span<ulong> numbers = stackalloc ulong[names.Length];
        var seenMembers = 0;
        if (reader.TokenType == JsonTokenType.StartObject)
        {
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName && FindMemberIndex(ref reader, seenMembers) is >= 0 and var member)
            {
                _ = reader.Read();
                numbers[member] = reader.TokenType == JsonTokenType.Number && reader.TryGetUInt64(out var number)
                    ? number
                    : throw new JsonException($"expected a whole number from 0 to {ulong.MaxValue}");
                seenMembers |= 1 << member;
            }
        }

        return reader.TokenType == JsonTokenType.EndObject && seenMembers == (1 << names.Length) - 1
            ? Create(numbers)
            : throw new JsonException($"expected an object with exactly these members: {string.Join(", ", members)}");
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        Span<ulong> numbers = stackalloc ulong[names.Length];
        CopyMembers(value, numbers);
        writer.WriteStartObject();
        for (var i = 0; i < names.Length; i++)
        {
            writer.WriteNumber(names[i], numbers[i]);
        }

        writer.WriteEndObject();
    }

    /// <summary>Creates a value from its members.</summary>
    protected abstract T Create(ReadOnlySpan<ulong> numbers);

    /// <summary>Copies the members of a value.</summary>
    protected abstract void CopyMembers(T value, Span<ulong> numbers);

    // Members mostly come in the order in which they are written, so the first unread member usually matches.
    private int FindMemberIndex(ref Utf8JsonReader reader, int seenMembers)
    {
        for (var i = 0; i < names.Length; i++)
        {
            if ((seenMembers & (1 << i)) == 0 && reader.ValueTextEquals(names[i].EncodedUtf8Bytes))
            {
                return i;
            }
        }

        return -1;
    }
}
