using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>A replica of <see cref="StandInSplits"/>. What JSON ignores is lost at a kill.</summary>
internal sealed class StandInReplica
{
    /// <summary>The encoded points, by their ids.</summary>
    public Dictionary<string, byte[]> Points { get; init; } = [];

    /// <summary>How many points clients have written, updates included.</summary>
    public int Writes { get; set; }

    /// <summary>The encoded points of the entries that the seal has refused, which a restart replays.</summary>
    public Dictionary<string, byte[]> Refused { get; init; } = [];

    /// <summary>The epoch of the committed seal; 0 while the shard is open.</summary>
    public ulong Seal { get; set; }

    /// <summary>The origin's seal at the successor's last command; 0 before that command.</summary>
    public ulong FinishedAt { get; set; }

    [JsonIgnore]
    public bool IsNew { get; init; }

    [JsonIgnore]
    public bool IsFollowing { get; set; }

    [JsonIgnore]
    public bool HasJustFinished { get; set; }

    /// <summary>The shard_info of the last list.</summary>
    [JsonIgnore]
    public JsonNode Info { private get; set; } = new JsonObject();

    [JsonIgnore]
    public ulong Epoch => (ulong?)Info["epoch"] ?? 0;

    [JsonIgnore]
    public string? Collection => (string?)Info["collection"];

    [JsonIgnore]
    public ulong? Origin => (ulong?)Info["origins"]?[0];

    [JsonIgnore]
    public bool IsListedAsSealed => (bool?)Info["sealed"] ?? false;

    [JsonIgnore]
    public bool IsRetiring => (bool?)Info["retiring"] ?? false;

    public bool Owns(string id) =>
        new KeyRange((ulong)Info["key_range_start"]!, (ulong)Info["key_range_end"]!).Contains(KeyHash.Of(id));
}
