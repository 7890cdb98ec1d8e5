using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Client.Workers;

/// <summary>
/// Reads the assignment list in a heartbeat response. Unknown fields are ignored, and missing fields get default
/// values.
/// </summary>
internal static class AssignmentsReader
{
    /// <exception cref="InvalidDataException">The text is not an assignment list.</exception>
    public static ImmutableArray<ShardAssignment> Read(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return [.. document.RootElement.EnumerateArray().Select(ReadAssignment)];
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            throw new InvalidDataException($"the list of assignments cannot be read: {exception.Message}", exception);
        }
    }

    private static ShardAssignment ReadAssignment(JsonElement element)
    {
        var info = element.GetProperty("shard_info");
        return new ShardAssignment(
            ReadNumber(info, "shard_id"),
            ReadString(info, "collection"),
            new KeyRange(ReadNumber(info, "key_range_start"), ReadNumber(info, "key_range_end")),
            ReadNumber(info, "epoch"),
            (int)ReadNumber(info, "dimension"),
            ReadString(info, "distance"),
            FindProperty(info, "replicas") is { } replicas ? [.. replicas.EnumerateArray().Select(id => id.GetUInt64())] : [],
            ReadNumber(info, "leader_id"),
            FindProperty(element, "initial_members") is { } members
                ? members.EnumerateObject().ToImmutableSortedDictionary(
                    member => ulong.Parse(member.Name, CultureInfo.InvariantCulture), member => member.Value.GetString() ?? "")
                : ImmutableSortedDictionary<ulong, string>.Empty,
            FindProperty(element, "bootstrap")?.GetBoolean() ?? false);
    }

    private static JsonElement? FindProperty(JsonElement element, string name) =>
        element.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static ulong ReadNumber(JsonElement element, string name) => FindProperty(element, name)?.GetUInt64() ?? 0;

    private static string ReadString(JsonElement element, string name) => FindProperty(element, name)?.GetString() ?? "";
}
