using System.Text.Json.Nodes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>
/// Checks that a JSON document contains all values of an expected document. Extra properties are allowed.
/// </summary>
internal static class JsonSubset
{
    /// <summary>Removes a property from every object of a document.</summary>
    public static void RemoveProperty(JsonNode? document, string name)
    {
        _ = (document as JsonObject)?.Remove(name);
        foreach (var child in (document as JsonObject)?.Select(property => property.Value) ?? document as JsonArray ?? [])
        {
            RemoveProperty(child, name);
        }
    }

    /// <summary>Returns one line for each missing or different value.</summary>
    public static IEnumerable<string> FindDifferences(JsonNode? expected, JsonNode? actual, string path = "") => (expected, actual) switch
    {
        (JsonObject expectedNode, JsonObject actualNode) => expectedNode.SelectMany(property => actualNode.ContainsKey(property.Key)
            ? FindDifferences(property.Value, actualNode[property.Key], $"{path}.{property.Key}")
            : [$"{path}.{property.Key} is missing"]),
        (JsonArray expectedNode, JsonArray actualNode) when expectedNode.Count == actualNode.Count => expectedNode.SelectMany((item, i) => FindDifferences(item, actualNode[i], $"{path}[{i}]")),
        (JsonArray expectedNode, JsonArray actualNode) => [$"{path} has {actualNode.Count} elements, not {expectedNode.Count}"],
        _ => JsonNode.DeepEquals(expected, actual) ? [] : [$"{path} is {actual?.ToJsonString()}, not {expected?.ToJsonString()}"],
    };
}
