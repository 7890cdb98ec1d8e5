using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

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
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw CreateWrongMembersError();
        }

        Span<ulong> numbers = stackalloc ulong[encodedNames.Length];

        // Bit i is set once member i has been read.
        var seenMemberMask = 0;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var memberIndex = GetIndexOfUnseenMember(ref reader, seenMemberMask);
            numbers[memberIndex] = ReadNumber(ref reader);
            seenMemberMask |= 1 << memberIndex;
        }

        var allMembersMask = (1 << encodedNames.Length) - 1;
        if (reader.TokenType != JsonTokenType.EndObject || seenMemberMask != allMembersMask)
        {
            throw CreateWrongMembersError();
        }

        return Create(numbers);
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

    // Members mostly come in the order in which they are written, so the first unseen member usually matches.
    private int GetIndexOfUnseenMember(ref Utf8JsonReader reader, int seenMemberMask)
    {
        for (var i = 0; i < encodedNames.Length; i++)
        {
            var isUnseen = (seenMemberMask & (1 << i)) == 0;
            if (isUnseen && reader.ValueTextEquals(encodedNames[i].EncodedUtf8Bytes))
            {
                return i;
            }
        }

        // The member is unknown or repeated.
        throw CreateWrongMembersError();
    }

    private static ulong ReadNumber(ref Utf8JsonReader reader)
    {
        _ = reader.Read();
        if (reader.TokenType == JsonTokenType.Number && reader.TryGetUInt64(out var number))
        {
            return number;
        }

        throw new JsonException($"expected a whole number from 0 to {ulong.MaxValue}");
    }

    private JsonException CreateWrongMembersError() =>
        new($"expected an object with exactly these members: {string.Join(", ", memberNames)}");
}
