using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Converts durations in scenario files. They are written as on the command line, except that <c>0s</c> is allowed.
/// </summary>
internal sealed class DurationJsonConverter : JsonConverter<TimeSpan>
{
    /// <summary>Describes the expected format, for error messages.</summary>
    public const string ExpectedFormat = "a time like 500ms, 5s, 2m or 1h, at most 480h";

    public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var text = reader.TokenType == JsonTokenType.String ? reader.GetString() : null;
        if (text == "0s")
        {
            return TimeSpan.Zero;
        }

        return Durations.Parse(text) ?? throw new JsonException($"'{text}' must be {ExpectedFormat}");
    }

    public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture) + "s");
}
