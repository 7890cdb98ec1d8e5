using System.Text.Json;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes the property names and types of a JSON document, ignoring its values.</summary>
internal static class JsonShape
{
    /// <summary>Returns one line per property. Array elements appear under "[]".</summary>
    public static IEnumerable<(string Name, string Description)> Of(string path, JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => element.EnumerateObject().SelectMany(property => Of($"{path}.{property.Name}", property.Value)).Prepend((path, "object")),
        JsonValueKind.Array => element.EnumerateArray().SelectMany(item => Of($"{path}[]", item)).Prepend((path, "array")),
        JsonValueKind.True or JsonValueKind.False => [(path, "boolean")],

        // A null has no type, so the property's type has to come from another document.
        JsonValueKind.Null => [],
        var scalarKind => [(path, scalarKind.ToString().ToLowerInvariant())],
    };
}
