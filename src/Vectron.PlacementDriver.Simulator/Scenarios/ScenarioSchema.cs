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
            case (JsonTypeInfoKind.None, _) when CanDeserialize(value, type, path):
                break;
            default:
                var text = value.GetRawText().ReplaceLineEndings(" ");
                throw new FormatException($"{path} is {(text.Length > MaxShownLength ? text[..MaxShownLength] + "..." : text)}, must be {DescribeExpectedValue(info)}");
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

        if (Array.Find(fields, field => field.IsRequired && !value.TryGetProperty(field.Name, out _)) is { } missing)
        {
            throw new FormatException($"{path}.{missing.Name} is missing; it must be {DescribeExpectedValue(ScenarioJson.Options.GetTypeInfo(missing.PropertyType))}");
        }
    }

    private static bool CanDeserialize(JsonElement value, Type type, string path)
    {
        try
        {
            return value.Deserialize(type, ScenarioJson.Options) is not null || type != typeof(string) || path == "$.about";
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
        _ when info.Type == typeof(TimeSpan) => DurationJsonConverter.ExpectedFormat,
        _ when info.Type == typeof(string) => "a string",
        _ when info.Type == typeof(bool) => "true or false",
        _ => $"a whole number, at most {(info.Type == typeof(long) ? long.MaxValue : int.MaxValue)}",
    };
}
