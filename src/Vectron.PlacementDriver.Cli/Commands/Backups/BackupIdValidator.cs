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
    public void ValidateNextLine(JsonElement line)
    {
        RecordUniqueId(line, "worker");
        RecordUniqueId(line, "shard");
        ValidateShardsOfCollection(line);
    }

    private void RecordUniqueId(JsonElement line, string kind)
    {
        if (!line.TryGetProperty(kind, out var item))
        {
            return;
        }

        var id = item.GetProperty("id").GetUInt64();
        var isNew = seenIds.Add((kind, id));
        if (!isNew)
        {
            throw new FormatException($"{kind} {id} occurs twice");
        }
    }

    private void ValidateShardsOfCollection(JsonElement line)
    {
        if (!line.TryGetProperty("collection", out var collection))
        {
            return;
        }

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
