using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Reads the JSON of <c>HeartbeatResponse.message</c> and records every format error.</summary>
internal static class ReceivedAssignmentsReader
{
    // An in-process driver returns the same string instance many times, so each instance is parsed only once.
    private static readonly ConditionalWeakTable<string, ReceivedAssignments> Cache = [];

    /// <summary>Parses a message. An empty message yields an empty list.</summary>
    public static ReceivedAssignments Read(string message) =>
        message.Length == 0 ? ReceivedAssignments.Empty : Cache.GetValue(message, Parse);

    private static ReceivedAssignments Parse(string message)
    {
        try
        {
            using var document = JsonDocument.Parse(message);
            return ReadList(document.RootElement);
        }
        catch (JsonException failure)
        {
            return new ReceivedAssignments(Items: [], Problems: [$"message is not JSON: {failure.Message}"]);
        }
    }

    private static ReceivedAssignments ReadList(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Array)
        {
            return new ReceivedAssignments(Items: [], Problems: [$"message is a JSON {root.ValueKind}, not an array"]);
        }

        var problems = ImmutableArray.CreateBuilder<string>();
        var items = ImmutableArray.CreateBuilder<Assignment>(root.GetArrayLength());
        foreach (var element in root.EnumerateArray())
        {
            var fields = new JsonFieldReader(element, $"element {items.Count}", problems);
            items.Add(ReadAssignment(fields));
        }

        return new ReceivedAssignments(items.ToImmutable(), problems.ToImmutable());
    }

    private static Assignment ReadAssignment(JsonFieldReader element)
    {
        var shardInfo = element.ReadObject("shard_info");
        // The worker ignores these two fields, which duplicate others. They are read only to check their format.
        shardInfo.ReadBoolean("bootstrapped");
        shardInfo.ReadNumbers("bootstrap_members");
        return new Assignment
        {
            ShardId = shardInfo.ReadNumber("shard_id"),
            Collection = shardInfo.ReadString("collection"),
            Range = new(shardInfo.ReadNumber("key_range_start"), shardInfo.ReadNumber("key_range_end")),
            Replicas = shardInfo.ReadNumbers("replicas"),
            LeaderId = shardInfo.ReadNumber("leader_id"),
            Origins = shardInfo.ReadOptionalNumbers("origins"),
            IsSealed = shardInfo.ReadOptionalBoolean("sealed"),
            IsRetiring = shardInfo.ReadOptionalBoolean("retiring"),
            Epoch = shardInfo.ReadNumber("epoch"),
            Dimension = int.CreateSaturating(shardInfo.ReadNumber("dimension")),
            Distance = shardInfo.ReadString("distance"),
            NodeId = element.ReadOptionalNumber("node_id"),
            LearnerId = element.ReadOptionalNumber("learner"),
            PreferredLeaderId = shardInfo.ReadOptionalNumber("preferred_leader"),
            InitialMembers = element.ReadAddressesById("initial_members"),
            ShouldBootstrap = element.ReadBoolean("bootstrap"),
        };
    }
}
