using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>
/// Writes any enum by its name, in camel case. With Native AOT, the built-in converter would have to be registered for
/// each enum type.
/// </summary>
internal sealed class EnumNameConverter : JsonConverter<Enum>
{
    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => typeToConvert.IsEnum;

    /// <inheritdoc/>
    public override Enum Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("Deserializing reports is not supported.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Enum value, JsonSerializerOptions options) =>
        writer.WriteStringValue(JsonNamingPolicy.CamelCase.ConvertName(value.ToString()));
}
