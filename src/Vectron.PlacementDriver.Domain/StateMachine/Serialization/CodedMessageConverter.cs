using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Converts messages to and from JSON. A plain-text message becomes a string. A coded message becomes an array such as
/// <c>["workerDown",3,31,16]</c>. Arguments are numbers, strings, messages, or lists such as <c>{"list":[1,2]}</c>.
/// </summary>
/// <param name="readerFeatureLevel">
/// The feature level of the reader. Codes that the reader does not know are written as text.
/// </param>
internal sealed class CodedMessageConverter(int readerFeatureLevel) : JsonConverter<CodedMessage>
{
    private const string ListPropertyName = "list";

    private static readonly ImmutableSortedDictionary<string, MessageCode> CodesByJsonName = Enum.GetValues<MessageCode>()
        .ToImmutableSortedDictionary(GetJsonName, code => code, StringComparer.Ordinal);

    /// <summary>Creates a converter for a reader that knows all codes.</summary>
    public CodedMessageConverter()
        : this(FeatureLevels.Newest)
    {
    }

    public override CodedMessage Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType == JsonTokenType.String)
        {
            return CodedMessage.FromText(reader.GetString()!);
        }

        if (reader.TokenType != JsonTokenType.StartArray
            || !reader.Read()
            || reader.TokenType != JsonTokenType.String
            || !CodesByJsonName.TryGetValue(reader.GetString()!, out var code))
        {
            throw new JsonException("a message must be a string, or an array that starts with a known code");
        }

        var arguments = ReadArguments(ref reader, options);
        var requiredCount = EnglishMessages.Table.CountArguments(code);
        return arguments.Length >= requiredCount
            ? new CodedMessage(code, arguments)
            : throw new JsonException($"message '{GetJsonName(code)}' needs {Plural.Of(requiredCount, "argument")} but has only {arguments.Length}");
    }

    public override void Write(Utf8JsonWriter writer, CodedMessage value, JsonSerializerOptions options) =>
        Write(writer, value.ToFeatureLevel(readerFeatureLevel));

    private static void Write(Utf8JsonWriter writer, CodedMessage value)
    {
        if (value.Code is not { } code)
        {
            writer.WriteStringValue(value.Text);
            return;
        }

        writer.WriteStartArray();
        writer.WriteStringValue(GetJsonName(code));
        foreach (var argument in value.Arguments)
        {
            Write(writer, argument);
        }

        writer.WriteEndArray();
    }

    private static string GetJsonName(MessageCode code) => JsonNamingPolicy.CamelCase.ConvertName(code.ToString());

    private ImmutableArray<MessageArgument> ReadArguments(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        var arguments = ImmutableArray.CreateBuilder<MessageArgument>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            arguments.Add(reader.TokenType switch
            {
                JsonTokenType.String => reader.GetString()!,
                JsonTokenType.Number => reader.TryGetUInt64(out var number) ? number : reader.GetInt64(),
                JsonTokenType.StartArray => Read(ref reader, typeof(CodedMessage), options),
                JsonTokenType.StartObject => ReadList(ref reader, options),
                _ => throw new JsonException("a message argument must be a number, a string, a message or a list"),
            });
        }

        return arguments.ToImmutable();
    }

    private MessageArgument ReadList(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        // The next two tokens must be the property name and the start of the array.
        if (!reader.Read() || !reader.ValueTextEquals(ListPropertyName) || !reader.Read() || reader.TokenType != JsonTokenType.StartArray)
        {
            throw new JsonException($"a list in a message must be a JSON object whose only property is an array named '{ListPropertyName}'");
        }

        var list = ReadArguments(ref reader, options);
        return reader.Read() && reader.TokenType == JsonTokenType.EndObject
            ? list
            : throw new JsonException($"a list in a message must be a JSON object whose only property is an array named '{ListPropertyName}'");
    }

    private static void Write(Utf8JsonWriter writer, MessageArgument argument)
    {
        switch (argument)
        {
            case { Message: { } message }:
                Write(writer, message);
                break;
            case { List.IsDefault: false }:
                writer.WriteStartObject();
                writer.WriteStartArray(ListPropertyName);
                foreach (var item in argument.List)
                {
                    Write(writer, item);
                }

                writer.WriteEndArray();
                writer.WriteEndObject();
                break;
            case { Number: { } number }:
                writer.WriteNumberValue(number);
                break;
            case { NegativeNumber: { } negative }:
                writer.WriteNumberValue(negative);
                break;
            default:
                writer.WriteStringValue(argument.Text ?? "");
                break;
        }
    }
}
