using System.Text.Json.Nodes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>
/// Checks that a JSON document contains all values of an expected document. Extra properties are allowed.
/// </summary>
internal static class JsonParts
{
    /// <summary>Removes a property from every object of a document.</summary>
    public static void Remove(JsonNode? document, string name)
    {
        _ = (document as JsonObject)?.Remove(name);
        foreach (var child in (document as JsonObject)?.Select(property => property.Value) ?? document as JsonArray ?? [])
        {
            Remove(child, name);
        }
    }

    /// <summary>Returns one line for each missing or different value.</summary>
    public static IEnumerable<string> Missing(JsonNode? expected, JsonNode? actual, string path = "") => (expected, actual) switch
    {
        (JsonObject some, JsonObject all) => some.SelectMany(property => all.ContainsKey(property.Key)
            ? Missing(property.Value, all[property.Key], $"{path}.{property.Key}")
            : [$"{path}.{property.Key} is missing"]),
        (JsonArray some, JsonArray all) when some.Count == all.Count => some.SelectMany((item, i) => Missing(item, all[i], $"{path}[{i}]")),
        (JsonArray some, JsonArray all) => [$"{path} has {all.Count} elements, not {some.Count}"],
        _ => JsonNode.DeepEquals(expected, actual) ? [] : [$"{path} is {actual?.ToJsonString()}, not {expected?.ToJsonString()}"],
    };
}
