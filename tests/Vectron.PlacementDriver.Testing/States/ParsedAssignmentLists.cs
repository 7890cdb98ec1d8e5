using System.Text.Json;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>Parses the workers' assignment lists. Most heartbeats get an unchanged list, which is not parsed again.</summary>
internal sealed class ParsedAssignmentLists
{
    private readonly Dictionary<ulong, (string Json, Dictionary<ulong, Assignment> Parsed)> lastLists = [];

    /// <summary>Returns a worker's assignments by shard id.</summary>
    public IReadOnlyDictionary<ulong, Assignment> Parse(ulong workerId, string json)
    {
        if (!lastLists.TryGetValue(workerId, out var list) || list.Json != json)
        {
            using var document = JsonDocument.Parse(json);
            lastLists[workerId] = list = (json, document.RootElement.EnumerateArray().Select(Parse).ToDictionary(assignment => assignment.ShardId));
        }

        return list.Parsed;
    }

    private static Assignment Parse(JsonElement assignment)
    {
        var shard = assignment.GetProperty("shard_info");
        return new Assignment(
            shard.GetProperty("shard_id").GetUInt64(),
            [.. shard.GetProperty("replicas").EnumerateArray().Select(replica => replica.GetUInt64())],
            shard.GetProperty("epoch").GetUInt64(),
            assignment.GetProperty("bootstrap").GetBoolean(),
            shard.TryGetProperty("preferred_leader", out var leader) ? leader.GetUInt64() : null,
            assignment.TryGetProperty("node_id", out var nodeId) ? nodeId.GetUInt64() : null,
            assignment.TryGetProperty("learner", out var learner) ? learner.GetUInt64() : null);
    }

    internal sealed record Assignment(
        ulong ShardId,
        ulong[] Replicas,
        ulong Epoch,
        bool Bootstrap,
        ulong? PreferredLeader,
        ulong? NodeId,
        ulong? Learner);
}
