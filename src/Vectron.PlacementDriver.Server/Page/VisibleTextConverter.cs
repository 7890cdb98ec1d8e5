using System.Text.Json;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Escapes control characters in every string that is sent to the web page.</summary>
internal sealed class VisibleTextConverter : JsonConverter<string>
{
    /// <inheritdoc/>
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(VisibleText.Of(value));

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WritePropertyName(VisibleText.Of(value));
}
