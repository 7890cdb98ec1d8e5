using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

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
    private const string MalformedMessageError =
        "a message must be a string, or an array that starts with a known code";
    private const string MalformedListError =
        $"a list in a message must be a JSON object whose only property is an array named '{ListPropertyName}'";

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

        var code = ReadCode(ref reader);
        var arguments = ReadArguments(ref reader, options);
        var requiredCount = EnglishMessages.Table.CountArguments(code);
        if (arguments.Length < requiredCount)
        {
            var required = Plural.Of(requiredCount, "argument");
            throw new JsonException($"message '{GetJsonName(code)}' needs {required} but has only {arguments.Length}");
        }

        return new CodedMessage(code, arguments);
    }

    public override void Write(Utf8JsonWriter writer, CodedMessage value, JsonSerializerOptions options) =>
        WriteMessage(writer, value.ToFeatureLevel(readerFeatureLevel));

    private static string GetJsonName(MessageCode code) => JsonNamingPolicy.CamelCase.ConvertName(code.ToString());

    private static MessageCode ReadCode(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw new JsonException(MalformedMessageError);
        }

        ExpectNextToken(ref reader, JsonTokenType.String, MalformedMessageError);
        return CodesByJsonName.TryGetValue(reader.GetString()!, out var code)
            ? code
            : throw new JsonException(MalformedMessageError);
    }

    private ImmutableArray<MessageArgument> ReadArguments(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        var arguments = ImmutableArray.CreateBuilder<MessageArgument>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            MessageArgument argument = reader.TokenType switch
            {
                JsonTokenType.String => reader.GetString()!,
                JsonTokenType.Number => reader.TryGetUInt64(out var number) ? number : reader.GetInt64(),
                JsonTokenType.StartArray => Read(ref reader, typeof(CodedMessage), options),
                JsonTokenType.StartObject => ReadList(ref reader, options),
                _ => throw new JsonException("a message argument must be a number, a string, a message or a list"),
            };
            arguments.Add(argument);
        }

        return arguments.ToImmutable();
    }

    private MessageArgument ReadList(ref Utf8JsonReader reader, JsonSerializerOptions options)
    {
        var hasListProperty = reader.Read() && reader.ValueTextEquals(ListPropertyName);
        if (!hasListProperty)
        {
            throw new JsonException(MalformedListError);
        }

        ExpectNextToken(ref reader, JsonTokenType.StartArray, MalformedListError);
        var list = ReadArguments(ref reader, options);
        ExpectNextToken(ref reader, JsonTokenType.EndObject, MalformedListError);
        return list;
    }

    private static void ExpectNextToken(ref Utf8JsonReader reader, JsonTokenType expected, string error)
    {
        if (!reader.Read() || reader.TokenType != expected)
        {
            throw new JsonException(error);
        }
    }

    private static void WriteMessage(Utf8JsonWriter writer, CodedMessage message)
    {
        if (message.Code is not { } code)
        {
            writer.WriteStringValue(message.Text);
            return;
        }

        writer.WriteStartArray();
        writer.WriteStringValue(GetJsonName(code));
        foreach (var argument in message.Arguments)
        {
            WriteArgument(writer, argument);
        }

        writer.WriteEndArray();
    }

    private static void WriteArgument(Utf8JsonWriter writer, MessageArgument argument)
    {
        switch (argument)
        {
            case { Message: { } message }:
                WriteMessage(writer, message);
                break;
            case { List.IsDefault: false }:
                writer.WriteStartObject();
                writer.WriteStartArray(ListPropertyName);
                foreach (var item in argument.List)
                {
                    WriteArgument(writer, item);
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
