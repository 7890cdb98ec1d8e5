using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>
/// Released versions deserialize snapshot lines by reflection. Source-generated deserialization must give the same
/// results.
/// </summary>
public sealed class SnapshotChunkTests
{
    private static readonly JsonTypeInfo<SnapshotLine> ReflectionTypeInfo = (JsonTypeInfo<SnapshotLine>)
        new JsonSerializerOptions(DomainJson.Default.Options) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() }
            .GetTypeInfo(typeof(SnapshotLine));

    [Theory]
    [InlineData("snapshot-v1.jsonl")]
    [InlineData("snapshot-v3.jsonl")]
    public void DeserializeLine_AnyMemberOmittedOrNull_MatchesReflectionBasedDeserialization(string file)
    {
        var lines = Encoding.UTF8.GetString(GoldenFile.Read(file)).Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1);
        var variants = lines.Select(line => JsonNode.Parse(line)!).SelectMany(line => GetVariantsWithOneMemberNullOrOmitted(line, line)).ToArray();

        variants.Should().Contain(line => RoundTripOrNull(line, ReflectionTypeInfo) == null).And.Contain(line => RoundTripOrNull(line, ReflectionTypeInfo) != null);
        foreach (var line in variants)
        {
            RoundTripOrNull(line, SnapshotChunk.LineTypeInfo).Should().Be(RoundTripOrNull(line, ReflectionTypeInfo), "the line is {0}", line);
        }
    }

    private static IEnumerable<string> GetVariantsWithOneMemberNullOrOmitted(JsonNode line, JsonNode? node)
    {
        var variants = new List<string>();
        if (node is JsonObject members)
        {
            foreach (var (name, value) in members.ToArray())
            {
                members[name] = null;
                variants.Add(line.ToJsonString());
                _ = members.Remove(name);
                variants.Add(line.ToJsonString());
                members[name] = value;
                variants.AddRange(GetVariantsWithOneMemberNullOrOmitted(line, value));
            }
        }

        return node is JsonArray items ? items.SelectMany(item => GetVariantsWithOneMemberNullOrOmitted(line, item)) : variants;
    }

    // Deserializes the line and serializes it again. Returns null if the line cannot be deserialized.
    private static string? RoundTripOrNull(string line, JsonTypeInfo<SnapshotLine> typeInfo)
    {
        try
        {
            return JsonSerializer.Serialize(JsonSerializer.Deserialize(line, typeInfo)!, DomainJson.Default.SnapshotLine);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
