using System.Security.Cryptography;
using System.Text.Json;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>
/// What a backup says about the workers' disks. The file is read line by line, because its state may not fit into this
/// node's memory, and may have a later version's format.
/// </summary>
internal sealed class OldBackup
{
    private readonly Dictionary<ulong, string> raftAddressById = [];
    private readonly HashSet<string> addressesWithReplicas = new(StringComparer.OrdinalIgnoreCase);

    private OldBackup(string file) => Path = file;

    public string Path { get; }

    public string ClusterUid { get; private set; } = "";

    public long AppliedIndex { get; private set; }

    public ulong HighestWorkerId { get; private set; }

    public ulong HighestShardId { get; private set; }

    /// <summary>Why the file could not be read to its end; null if it could. What came before still counts.</summary>
    public string? Problem { get; private set; }

    /// <summary>Reads only the cluster's id and counters.</summary>
    public static OldBackup ReadTotals(string file) => Read(file, stopsAfterTotals: true);

    /// <summary>Reads the whole file.</summary>
    public static OldBackup ReadAll(string file) => Read(file, stopsAfterTotals: false);

    public bool HasReplicasAt(string raftAddress) => addressesWithReplicas.Contains(raftAddress);

    private static OldBackup Read(string file, bool stopsAfterTotals)
    {
        var backup = new OldBackup(file);
        try
        {
            backup.Problem = backup.ReadLines(stopsAfterTotals);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            backup.Problem = failure.Message;
        }
        catch (Exception failure)
            when (failure is JsonException or KeyNotFoundException or FormatException or InvalidOperationException)
        {
            backup.Problem = "it is damaged, or it is not a backup";
        }

        return backup;
    }

    // Returns what is wrong with the file, or null.
    private string? ReadLines(bool stopsAfterTotals)
    {
        using var input = File.OpenRead(Path);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var line in BackupLineReader.Read(input, Path))
        {
            using var document = JsonDocument.Parse(line);
            var content = document.RootElement.EnumerateObject().First();
            if (content.NameEquals("end"))
            {
                var checksum = Convert.ToHexStringLower(hash.GetCurrentHash());
                return content.Value.GetProperty("sha256").ValueEquals(checksum) ? null : "its checksum is wrong";
            }

            Add(content.Name, content.Value);
            if (stopsAfterTotals && content.NameEquals("totals"))
            {
                return null;
            }

            hash.AppendData(line);
        }

        return "its end is missing";
    }

    private void Add(string kind, JsonElement record)
    {
        switch (kind)
        {
            case "totals":
                ClusterUid = record.GetProperty("identity").GetProperty("uid").ToString();
                AppliedIndex = record.GetProperty("appliedIndex").GetInt64();
                HighestWorkerId = record.GetProperty("nextWorkerId").GetUInt64() - 1;
                HighestShardId = record.GetProperty("nextShardId").GetUInt64() - 1;
                break;
            case "worker":
                raftAddressById[record.GetProperty("id").GetUInt64()] = record.GetProperty("raftAddress").ToString();
                break;
            case "shard":
                AddReplicas(record.GetProperty("replicas"));
                break;
        }
    }

    // A backup lists its workers before its shards.
    private void AddReplicas(JsonElement workerIds)
    {
        foreach (var workerId in workerIds.EnumerateArray())
        {
            if (raftAddressById.TryGetValue(workerId.GetUInt64(), out var raftAddress))
            {
                addressesWithReplicas.Add(raftAddress);
            }
        }
    }
}
