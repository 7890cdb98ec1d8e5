using System.Text.Json;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// The first lines of a backup: the totals, with the cluster's identity and counters, and optionally the workers. The
/// state is not loaded, because it may not fit into this node's memory, and may have a later version's format.
/// </summary>
internal sealed class BackupOutline
{
    // These lines are much shorter, so a file with a longer one is not worth reading.
    private const int MaxTotalsBytes = 1 << 20;

    private const string NotABackup = "it is damaged, or it is not a backup";

    private readonly HashSet<string> raftAddresses = new(StringComparer.OrdinalIgnoreCase);

    private BackupOutline(string file) => Path = file;

    public string Path { get; }

    public string ClusterUid { get; private set; } = "";

    public long AppliedIndex { get; private set; }

    public long ClockUnixMs { get; private set; }

    public ulong NextWorkerId { get; private set; }

    public ulong NextShardId { get; private set; }

    public ulong AssignmentsEpoch { get; private set; }

    /// <summary>Why the lines could not be read; null if they could. Earlier lines still count.</summary>
    public string? Problem { get; private set; }

    /// <summary>Reads only the totals.</summary>
    public static BackupOutline ReadTotals(string file) => Read(file, includesWorkers: false);

    /// <summary>Reads the totals and the workers.</summary>
    public static BackupOutline ReadWorkers(string file) => Read(file, includesWorkers: true);

    /// <summary>Whether the worker may have the cluster's vectors, even of deleted or moved shards.</summary>
    public bool MayHaveVectorsAt(string raftAddress) => NextShardId > 1 && raftAddresses.Contains(raftAddress);

    private static BackupOutline Read(string file, bool includesWorkers)
    {
        var backup = new BackupOutline(file);
        try
        {
            backup.Problem = backup.ReadLines(includesWorkers);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            backup.Problem = failure.Message;
        }
        catch (Exception failure)
            when (failure is JsonException or KeyNotFoundException or FormatException or InvalidOperationException)
        {
            backup.Problem = NotABackup;
        }

        return backup;
    }

    // Returns what is wrong with the file, or null.
    private string? ReadLines(bool includesWorkers)
    {
        using var input = File.OpenRead(Path);
        var maxLineBytes = includesWorkers ? BackupLineReader.MaxLineBytes : MaxTotalsBytes;

        // The first line names the format, and the second has the totals.
        using var lines = BackupLineReader.Read(input, Path, maxLineBytes).Skip(1).GetEnumerator();
        if (!lines.MoveNext())
        {
            return NotABackup;
        }

        SetTotals(JsonElement.Parse(lines.Current).GetProperty("totals"));
        return includesWorkers ? ReadRaftAddresses(lines) : null;
    }

    private void SetTotals(JsonElement totals)
    {
        AppliedIndex = totals.GetProperty("appliedIndex").GetInt64();
        ClockUnixMs = totals.GetProperty("clockUnixMs").GetInt64();
        NextWorkerId = totals.GetProperty("nextWorkerId").GetUInt64();
        NextShardId = totals.GetProperty("nextShardId").GetUInt64();
        AssignmentsEpoch = totals.GetProperty("assignmentsEpoch").GetUInt64();

        // This comes last, so that a file with incomplete totals belongs to no cluster.
        ClusterUid = totals.GetProperty("identity").GetProperty("uid").ToString();
    }

    // A backup lists its workers before its shards.
    private string? ReadRaftAddresses(IEnumerator<byte[]> lines)
    {
        while (lines.MoveNext())
        {
            using var document = JsonDocument.Parse(lines.Current);
            var content = document.RootElement.EnumerateObject().First();
            if (content.Name is "shard" or "end")
            {
                return null;
            }

            if (content.Name == "worker")
            {
                raftAddresses.Add(content.Value.GetProperty("raftAddress").ToString());
            }
        }

        return "its end is missing";
    }
}
