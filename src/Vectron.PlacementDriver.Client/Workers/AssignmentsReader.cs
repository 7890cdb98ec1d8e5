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
    public static ImmutableArray<ShardAssignment> Read(string json, ulong workerId)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return [.. document.RootElement.EnumerateArray().Select(element => ReadAssignment(element, workerId))];
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            throw new InvalidDataException($"the list of assignments cannot be read: {exception.Message}", exception);
        }
    }

    private static ShardAssignment ReadAssignment(JsonElement element, ulong workerId)
    {
        var info = element.GetProperty("shard_info");
        return new ShardAssignment(
            ShardId: ReadNumber(info, "shard_id"),
            Collection: ReadString(info, "collection"),
            Range: new KeyRange(ReadNumber(info, "key_range_start"), ReadNumber(info, "key_range_end")),
            Epoch: ReadNumber(info, "epoch"),
            Dimension: (int)ReadNumber(info, "dimension"),
            Distance: ReadString(info, "distance"),
            Replicas: ReadIds(info, "replicas"),
            LeaderId: ReadNumber(info, "leader_id"),
            InitialMembers: ReadAddressesByNodeId(element, "initial_members"),
            Bootstrap: ReadBoolean(element, "bootstrap"))
        {
            NodeId = FindProperty(element, "node_id")?.GetUInt64() ?? workerId,
            LearnerId = ReadNumber(element, "learner"),
            PreferredLeaderId = ReadNumber(info, "preferred_leader"),
            Origins = ReadIds(info, "origins"),
            IsSealed = ReadBoolean(info, "sealed"),
            IsRetiring = ReadBoolean(info, "retiring"),
        };
    }

    private static ulong ReadNumber(JsonElement element, string name) => FindProperty(element, name)?.GetUInt64() ?? 0;

    private static string ReadString(JsonElement element, string name) =>
        FindProperty(element, name)?.GetString() ?? "";

    private static ImmutableArray<ulong> ReadIds(JsonElement element, string name)
    {
        if (FindProperty(element, name) is not { } ids)
        {
            return [];
        }

        return [.. ids.EnumerateArray().Select(id => id.GetUInt64())];
    }

    private static ImmutableSortedDictionary<ulong, string> ReadAddressesByNodeId(JsonElement element, string name)
    {
        if (FindProperty(element, name) is not { } members)
        {
            return ImmutableSortedDictionary<ulong, string>.Empty;
        }

        return members.EnumerateObject().ToImmutableSortedDictionary(
            keySelector: member => ulong.Parse(member.Name, CultureInfo.InvariantCulture),
            elementSelector: member => member.Value.GetString() ?? "");
    }

    private static bool ReadBoolean(JsonElement element, string name) =>
        FindProperty(element, name)?.GetBoolean() ?? false;

    private static JsonElement? FindProperty(JsonElement element, string name)
    {
        if (!element.TryGetProperty(name, out var value))
        {
            return null;
        }

        return value.ValueKind == JsonValueKind.Null ? null : value;
    }
}
