using System.Text.Json;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary>
/// Finds duplicate ids and missing shards in one backup. The cluster would find them only after the whole upload.
/// </summary>
internal sealed class BackupIdValidator
{
    private readonly HashSet<(string Kind, ulong Id)> seenIds = [];

    /// <summary>Checks the backup's next line against the earlier lines.</summary>
    /// <exception cref="FormatException">The line repeats an id, or refers to a missing shard.</exception>
    public void ValidateNextLine(JsonProperty content)
    {
        if (content.Name is "worker" or "shard")
        {
            RecordUniqueId(content.Name, content.Value);
        }
        else if (content.Name == "collection")
        {
            ValidateShardsOf(content.Value);
        }
    }

    private void RecordUniqueId(string kind, JsonElement item)
    {
        var id = item.GetProperty("id").GetUInt64();
        var isNew = seenIds.Add((kind, id));
        if (!isNew)
        {
            throw new FormatException($"{kind} {id} occurs twice");
        }
    }

    private void ValidateShardsOf(JsonElement collection)
    {
        // A backup lists shards before their collection, so their ids must have been seen already.
        foreach (var shardId in collection.GetProperty("shardIds").EnumerateArray().Select(id => id.GetUInt64()))
        {
            if (!seenIds.Contains(("shard", shardId)))
            {
                var name = collection.GetProperty("name").GetString();
                throw new FormatException($"shard {shardId} of collection '{name}' is missing");
            }
        }
    }
}
