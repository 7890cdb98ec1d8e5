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
    public static void Check(JsonElement root) => CheckValue(root, typeof(Scenario), "$");

    private static void CheckValue(JsonElement value, Type type, string path)
    {
        var expected = ScenarioJson.Options.GetTypeInfo(type);
        if (!HasExpectedType(value, expected, path))
        {
            var text = value.GetRawText().ReplaceLineEndings(" ");
            var shown = text.Length > MaxShownLength ? text[..MaxShownLength] + "..." : text;
            throw new FormatException($"{path} is {shown}, must be {DescribeExpectedValue(expected)}");
        }

        if (type == typeof(ScenarioStep))
        {
            RefuseRemovedStep(value, path);
        }

        if (expected.Kind == JsonTypeInfoKind.Object)
        {
            var settableFields = expected.Properties.Where(field => field.Set is not null).ToArray();
            CheckGivenFields(value, settableFields, path);
            CheckRequiredFields(value, settableFields, path);
        }
        else if (expected.Kind == JsonTypeInfoKind.Enumerable)
        {
            foreach (var (index, item) in value.EnumerateArray().Index())
            {
                CheckValue(item, expected.ElementType!, $"{path}[{index}]");
            }
        }
    }

    // Files for version 2 may have this step. Its field "donor" would otherwise be reported first, as unknown.
    private static void RefuseRemovedStep(JsonElement step, string path)
    {
        if (step.TryGetProperty("do", out var kind) && kind.ToString() == "refill")
        {
            throw new FormatException($"{path}.do is \"refill\", which was removed in version 3.0.0. "
                + "To replace a damaged copy, use the step \"repair\"");
        }
    }

    private static bool HasExpectedType(JsonElement value, JsonTypeInfo expected, string path) => expected.Kind switch
    {
        JsonTypeInfoKind.Object => value.ValueKind == JsonValueKind.Object,
        JsonTypeInfoKind.Enumerable => value.ValueKind == JsonValueKind.Array,

        // The kind None stands for a single value, such as a number, a string or a duration.
        JsonTypeInfoKind.None => IsValidSingleValue(value, expected.Type, path),
        _ => false,
    };

    private static bool IsValidSingleValue(JsonElement value, Type type, string path)
    {
        try
        {
            var parsed = value.Deserialize(type, ScenarioJson.Options);
            if (parsed is null && type == typeof(string))
            {
                // The serializer accepts null for every string, but only the scenario's description may be null.
                return path == "$.about";
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static void CheckGivenFields(JsonElement value, JsonPropertyInfo[] fields, string path)
    {
        foreach (var property in value.EnumerateObject())
        {
            var field = Array.Find(fields, known => known.Name == property.Name);
            if (field is null)
            {
                var validNames = string.Join(", ", fields.Select(known => known.Name));
                throw new FormatException($"{path}.{property.Name} is unknown; valid fields are {validNames}");
            }

            CheckValue(property.Value, field.PropertyType, $"{path}.{property.Name}");
        }
    }

    private static void CheckRequiredFields(JsonElement value, JsonPropertyInfo[] fields, string path)
    {
        foreach (var field in fields.Where(field => field.IsRequired))
        {
            if (!value.TryGetProperty(field.Name, out _))
            {
                var expected = DescribeExpectedValue(ScenarioJson.Options.GetTypeInfo(field.PropertyType));
                throw new FormatException($"{path}.{field.Name} is missing; it must be {expected}");
            }
        }
    }

    private static string DescribeExpectedValue(JsonTypeInfo info) => info switch
    {
        { Kind: JsonTypeInfoKind.Object } => "an object",
        { Kind: JsonTypeInfoKind.Enumerable } => "an array",
        { Type.IsEnum: true } => $"one of {ListEnumNames(info.Type)}",
        { Type.Name: nameof(TimeSpan) } => DurationJsonConverter.ExpectedFormat,
        { Type.Name: nameof(String) } => "a string",
        { Type.Name: nameof(Boolean) } => "true or false",
        { Type.Name: nameof(Int64) } => $"a whole number, at most {long.MaxValue}",
        _ => $"a whole number, at most {int.MaxValue}",
    };

    private static string ListEnumNames(Type enumType) =>
        string.Join(", ", Enum.GetNames(enumType).Select(JsonNamingPolicy.SnakeCaseLower.ConvertName));
}
