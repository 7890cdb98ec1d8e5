using System.Text.Json;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.StateMachine.Access;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// The first lines of a backup: the totals, with the cluster's identity and counters, and optionally the workers. The
/// state is not loaded, because it may not fit into this node's memory, and may have a later version's format.
/// </summary>
internal sealed class BackupOutline
{
    // These lines are much shorter, so a file with a longer one is not worth reading.
    private const int MaxTotalsBytes = 1 << 20;

    private static readonly EnumerationOptions AnyLetterCase =
        new() { MatchCasing = MatchCasing.CaseInsensitive, IgnoreInaccessible = false };

    private readonly HashSet<string> raftAddresses = new(StringComparer.OrdinalIgnoreCase);

    private BackupOutline(string file) => Path = file;

    public string Path { get; }

    public string ClusterUid { get; private set; } = "";

    public ulong ClusterNumber { get; private set; }

    public long AppliedIndex { get; private set; }

    public long ClockUnixMs { get; private set; }

    public ulong NextWorkerId { get; private set; }

    public ulong NextShardId { get; private set; }

    /// <summary>The highest shard id that was given out, and not merely skipped; 0 for none.</summary>
    public ulong LastShardId { get; private set; }

    public ulong AssignmentsEpoch { get; private set; }

    /// <summary>The revoked names; complete only after <see cref="ReadRevocations"/>.</summary>
    public List<Revocation> Revocations { get; } = [];

    /// <summary>Why the lines could not be read; null if they could. Earlier lines still count.</summary>
    public string? Problem { get; private set; }

    /// <summary>Reads the totals of every backup in a folder, of any cluster and node.</summary>
    /// <exception cref="IOException">The folder cannot be listed.</exception>
    public static BackupOutline[] ReadAllTotals(string directory) =>
        [.. Directory.GetFiles(directory, "*.jsonl", AnyLetterCase).Select(ReadTotals)];

    /// <summary>Reads only the totals.</summary>
    public static BackupOutline ReadTotals(string file) => Read(file, MaxTotalsBytes, goesOnAfter: _ => false);

    /// <summary>
    /// Reads the totals and the revoked names, which follow them, or in format 12 are part of them. Then checks the
    /// whole file's checksum, because one wrong bit in a name would let its holder in.
    /// </summary>
    public static BackupOutline ReadRevocations(string file) => Read(
        file, FileSizeLimit.MaxBackupLineBytes, goesOnAfter: kind => kind is "totals" or "revocation", verifies: true);

    /// <summary>Reads the totals and the workers, which a backup lists before its shards.</summary>
    public static BackupOutline ReadWorkers(string file) =>
        Read(file, FileSizeLimit.MaxBackupLineBytes, goesOnAfter: kind => kind != "shard");

    /// <summary>Whether the worker may have the cluster's vectors, even of deleted or moved shards.</summary>
    public bool MayHaveVectorsAt(string raftAddress) => NextShardId > 1 && raftAddresses.Contains(raftAddress);

    private static BackupOutline Read(
        string file, int maxLineBytes, Func<string, bool> goesOnAfter, bool verifies = false)
    {
        var backup = new BackupOutline(file);
        try
        {
            using var input = File.OpenRead(file);
            new BackupLineReader(input, "the file") { MaxLineBytes = maxLineBytes }.Read(content =>
            {
                backup.Add(content);
                return goesOnAfter(content.Name);
            });
            if (verifies)
            {
                input.Position = 0;
                new BackupLineReader(input, "the file").Read();
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            backup.Problem = failure.Message;
        }

        return backup;
    }

    private void Add(JsonProperty content)
    {
        if (content.Name == "totals")
        {
            SetTotals(content.Value);
        }
        else if (content.Name == "revocation")
        {
            Revocations.Add(ReadRevocation(content.Value));
        }
        else if (content.Name == "worker")
        {
            raftAddresses.Add(content.Value.GetProperty("raftAddress").ToString());
        }
    }

    private void SetTotals(JsonElement totals)
    {
        AppliedIndex = totals.GetProperty("appliedIndex").GetInt64();
        ClockUnixMs = totals.GetProperty("clockUnixMs").GetInt64();
        NextWorkerId = totals.GetProperty("nextWorkerId").GetUInt64();
        NextShardId = totals.GetProperty("nextShardId").GetUInt64();
        LastShardId = totals.GetProperty("skippedShardIds").EnumerateArray()
            .Where(range => range.GetProperty("end").GetUInt64() == NextShardId)
            .Select(range => range.GetProperty("first").GetUInt64())
            .FirstOrDefault(NextShardId) - 1;
        AssignmentsEpoch = totals.GetProperty("assignmentsEpoch").GetUInt64();

        if (totals.TryGetProperty("revocations", out var revocations))
        {
            Revocations.AddRange(revocations.EnumerateArray().Select(ReadRevocation));
        }

        // This comes last, so that a file with incomplete totals belongs to no cluster.
        ClusterNumber = totals.GetProperty("identity").GetProperty("number").GetUInt64();
        ClusterUid = totals.GetProperty("identity").GetProperty("uid").ToString();
    }

    private static Revocation ReadRevocation(JsonElement entry) => new(
        entry.GetProperty("name").ToString(),
        entry.GetProperty("issuedUpToUnixMs").GetInt64(),
        entry.GetProperty("revokedUnixMs").GetInt64())
    {
        BlockedUnixMs = entry.TryGetProperty("blockedUnixMs", out var blocked) ? blocked.GetInt64() : null,
        AdmittedUnixMs = entry.TryGetProperty("admittedUnixMs", out var admitted) ? admitted.GetInt64() : null,
    };
}
