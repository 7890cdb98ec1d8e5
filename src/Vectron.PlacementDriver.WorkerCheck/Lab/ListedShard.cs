using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>An entry of a worker's list of shards.</summary>
/// <param name="Id">The shard's id.</param>
/// <param name="Distance">The collection's measure of distance.</param>
/// <param name="Members">The group's members. A worker that is yet to join is not among them.</param>
/// <param name="Bootstrap">Whether the worker founds the group.</param>
internal sealed record ListedShard(ulong Id, string Distance, IReadOnlyList<DriverRecord> Members, bool Bootstrap)
{
    public const string Euclidean = "euclidean";
    public const string Cosine = "cosine";
    public const int Dimension = 8;
    public const ulong FirstEpoch = 1;

    public string Collection { get; init; } = $"c{Id}";

    public ulong Epoch { get; init; } = FirstEpoch;

    /// <summary>The shard's keys, or null to list none. A worker needs them only for a split.</summary>
    public KeyRange? Range { get; init; }

    /// <summary>The shard that this one is to replace, if any.</summary>
    public ulong? Origin { get; init; }

    public bool IsSealed { get; init; }

    public bool IsRetiring { get; init; }

    /// <summary>The worker that has returned to the shard under a new node id, if any.</summary>
    public DriverRecord? ReturnedWorker { get; init; }

    /// <summary>The worker that the list names as the learner, if any.</summary>
    public DriverRecord? Learner { get; init; }

    /// <summary>Returns a worker's id in the shard's group.</summary>
    public ulong GetNodeId(DriverRecord worker) =>
        worker == ReturnedWorker ? (FirstEpoch << 32) | (uint)worker.Id : (ulong)worker.Id;

    /// <summary>Returns the entry as a worker expects it in the answer to a heartbeat.</summary>
    public JsonNode ToJson(DriverRecord reader)
    {
        var entry = new JsonObject
        {
            ["shard_info"] = DescribeShard(),
            ["initial_members"] = new JsonObject(
                Members.Select(member => KeyValuePair.Create($"{GetNodeId(member)}", (JsonNode?)member.RaftAddress))),
            ["bootstrap"] = Bootstrap,
        };
        if (reader == ReturnedWorker)
        {
            entry["node_id"] = GetNodeId(reader);
        }

        if (Learner is not null)
        {
            entry["learner"] = GetNodeId(Learner);
        }

        return entry;
    }

    private JsonObject DescribeShard()
    {
        var info = new JsonObject
        {
            ["shard_id"] = Id,
            ["collection"] = Collection,
            ["replicas"] = new JsonArray([.. Members.Select(member => JsonValue.Create(GetNodeId(member)))]),
            ["epoch"] = Epoch,
            ["dimension"] = Dimension,
            ["distance"] = Distance,
        };
        if (Range is { } range)
        {
            info["key_range_start"] = range.Start;
            info["key_range_end"] = range.End;
        }

        if (Origin is { } origin)
        {
            info["origins"] = new JsonArray(JsonValue.Create(origin));
        }

        if (IsSealed)
        {
            info["sealed"] = true;
        }

        if (IsRetiring)
        {
            info["retiring"] = true;
        }

        return info;
    }
}
