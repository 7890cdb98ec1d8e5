using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>
/// The numbers that decide how much memory a state needs. They are known before the state is loaded, and the command
/// line and the node count them alike, so a dry run and a real restore agree.
/// </summary>
public readonly record struct StateCounts
{
    /// <summary>The workers, with the search-only ones.</summary>
    public long Workers { get; init; }

    /// <summary>The workers that only serve searches.</summary>
    public long SearchOnlyWorkers { get; init; }

    /// <summary>The number of collections.</summary>
    public long Collections { get; init; }

    /// <summary>The shards of all collections.</summary>
    public long Shards { get; init; }

    /// <summary>The replicas that the collections' factors ask for.</summary>
    public long Replicas { get; init; }

    /// <summary>The length of each replica's collection name, summed up.</summary>
    public long NameBytes { get; init; }

    /// <summary>The length of all workers' Raft addresses.</summary>
    public long AddressBytes { get; init; }

    /// <summary>The former hosts of all shards.</summary>
    public long FormerHosts { get; init; }

    /// <summary>The size in a backup of the rules and of all other records, such as events.</summary>
    public long OtherBytes { get; init; }

    /// <summary>Adds a line of a backup. Whether the line is valid is for its reader to say.</summary>
    public StateCounts WithLine(JsonProperty content) => content.Name switch
    {
        "worker" => this with
        {
            Workers = Workers + 1,
            SearchOnlyWorkers = SearchOnlyWorkers + (IsSearchOnly(content.Value) ? 1 : 0),
            AddressBytes = AddressBytes + CountTextBytes(content.Value, "raftAddress"),
        },
        "shard" => this with
        {
            Shards = Shards + 1,
            FormerHosts = FormerHosts + CountItems(content.Value, "formerHosts"),
        },
        "collection" => this with
        {
            Collections = Collections + 1,
            Replicas = Replicas + CountReplicas(content.Value),
            NameBytes = NameBytes + (CountReplicas(content.Value) * CountTextBytes(content.Value, "name")),
            OtherBytes = OtherBytes + CountBytes(Find(content.Value, "placement", JsonValueKind.Object)),
        },
        _ => this with { OtherBytes = OtherBytes + CountBytes(content.Value) },
    };

    private static bool IsSearchOnly(JsonElement worker) =>
        Find(worker, "capabilities", JsonValueKind.Array) is { } capabilities
        && capabilities.EnumerateArray()
            .Any(each => each.ValueKind == JsonValueKind.String && each.ValueEquals("search_only"));

    private static long CountReplicas(JsonElement collection) =>
        CountItems(collection, "shardIds") * GetFactor(collection);

    private static long CountTextBytes(JsonElement record, string name) =>
        Encoding.UTF8.GetByteCount(Find(record, name, JsonValueKind.String)?.GetString() ?? "");

    private static long GetFactor(JsonElement collection) =>
        Find(collection, "replicationFactor", JsonValueKind.Number) is { } number && number.TryGetByte(out var factor)
            ? factor
            : 0;

    private static long CountItems(JsonElement record, string name) =>
        Find(record, name, JsonValueKind.Array)?.GetArrayLength() ?? 0;

    private static long CountBytes(JsonElement? element) =>
        element is { } value ? JsonMarshal.GetRawUtf8Value(value).Length : 0;

    private static JsonElement? Find(JsonElement record, string name, JsonValueKind kind) =>
        record.ValueKind == JsonValueKind.Object
        && record.TryGetProperty(name, out var value)
        && value.ValueKind == kind ? value : null;
}
