using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

/// <summary>The releases read snapshot lines by reflection. The generated reader must give the same results.</summary>
public sealed class SnapshotPieceTests
{
    private static readonly JsonTypeInfo<SnapshotLine> ByReflection = (JsonTypeInfo<SnapshotLine>)
        new JsonSerializerOptions(DomainJson.Default.Options) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() }
            .GetTypeInfo(typeof(SnapshotLine));

    [Theory]
    [InlineData("snapshot-v1.jsonl")]
    [InlineData("snapshot-v3.jsonl")]
    public void LineType_AnyMemberLeftOutOrNull_ReadsLikeReflection(string file)
    {
        var lines = Encoding.UTF8.GetString(GoldenFile.Read(file)).Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1);
        var variants = lines.Select(line => JsonNode.Parse(line)!).SelectMany(line => VariantsOf(line, line)).ToArray();

        variants.Should().Contain(line => Read(line, ByReflection) == null).And.Contain(line => Read(line, ByReflection) != null);
        foreach (var line in variants)
        {
            Read(line, SnapshotPiece.LineType).Should().Be(Read(line, ByReflection), "the line is {0}", line);
        }
    }

    private static IEnumerable<string> VariantsOf(JsonNode line, JsonNode? node)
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
                variants.AddRange(VariantsOf(line, value));
            }
        }

        return node is JsonArray items ? items.SelectMany(item => VariantsOf(line, item)) : variants;
    }

    // Returns the line with all its members, or null if it is refused.
    private static string? Read(string line, JsonTypeInfo<SnapshotLine> type)
    {
        try
        {
            return JsonSerializer.Serialize(JsonSerializer.Deserialize(line, type)!, DomainJson.Default.SnapshotLine);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
