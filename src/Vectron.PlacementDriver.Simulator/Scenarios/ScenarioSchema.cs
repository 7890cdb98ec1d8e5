using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// Checks the fields and types of a scenario file. This is not left to the serializer, because its error messages
/// mention .NET types that mean nothing to users.
/// </summary>
internal static class ScenarioSchema
{
    private const int MaxShownLength = 60;

    /// <exception cref="FormatException">A field is invalid. The message gives its path, its value and the expected value.</exception>
    public static void Check(JsonElement root) => Check(root, typeof(Scenario), "$");

    private static void Check(JsonElement value, Type type, string path)
    {
        var info = ScenarioJson.Options.GetTypeInfo(type);
        switch (info.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                CheckFields(value, [.. info.Properties.Where(field => field.Set is not null)], path);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                foreach (var (index, item) in value.EnumerateArray().Index())
                {
                    Check(item, info.ElementType!, $"{path}[{index}]");
                }

                break;

            // The kind None stands for a single value, such as a number, a string or a duration.
            case (JsonTypeInfoKind.None, _) when CanDeserialize(value, type, path):
                break;
            default:
                var text = value.GetRawText().ReplaceLineEndings(" ");
                var shown = text.Length > MaxShownLength ? text[..MaxShownLength] + "..." : text;
                throw new FormatException($"{path} is {shown}, must be {DescribeExpectedValue(info)}");
        }
    }

    private static void CheckFields(JsonElement value, JsonPropertyInfo[] fields, string path)
    {
        foreach (var property in value.EnumerateObject())
        {
            var field = Array.Find(fields, known => known.Name == property.Name)
                ?? throw new FormatException($"{path}.{property.Name} is unknown; valid fields are {string.Join(", ", fields.Select(known => known.Name))}");
            Check(property.Value, field.PropertyType, $"{path}.{property.Name}");
        }

        var missing = Array.Find(fields, field => field.IsRequired && !value.TryGetProperty(field.Name, out _));
        if (missing is not null)
        {
            throw new FormatException($"{path}.{missing.Name} is missing; it must be {DescribeExpectedValue(ScenarioJson.Options.GetTypeInfo(missing.PropertyType))}");
        }
    }

    private static bool CanDeserialize(JsonElement value, Type type, string path)
    {
        try
        {
            // The serializer accepts null for every string, but only the description may be null.
            var isNullString = value.Deserialize(type, ScenarioJson.Options) is null && type == typeof(string);
            return !isNullString || path == "$.about";
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static string DescribeExpectedValue(JsonTypeInfo info) => info switch
    {
        { Kind: JsonTypeInfoKind.Object } => "an object",
        { Kind: JsonTypeInfoKind.Enumerable } => "an array",
        { Type.IsEnum: true } => $"one of {string.Join(", ", Enum.GetNames(info.Type).Select(JsonNamingPolicy.SnakeCaseLower.ConvertName))}",
        { Type.Name: nameof(TimeSpan) } => DurationJsonConverter.ExpectedFormat,
        { Type.Name: nameof(String) } => "a string",
        { Type.Name: nameof(Boolean) } => "true or false",
        { Type.Name: nameof(Int64) } => $"a whole number, at most {long.MaxValue}",
        _ => $"a whole number, at most {int.MaxValue}",
    };
}
