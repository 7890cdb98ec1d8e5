using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary>Summarizes the content of a backup.</summary>
internal sealed record BackupSummary(string File, long Bytes)
{
    /// <summary>The format version, which equals the feature level of the saved state.</summary>
    public int Version { get; init; }

    /// <summary>The cluster's numeric id.</summary>
    public ulong ClusterNumber { get; init; }

    /// <summary>The cluster's random id.</summary>
    public string ClusterUid { get; init; } = "";

    /// <summary>The revision at which the backup was taken.</summary>
    public long Revision { get; init; }

    /// <summary>The log index at which the backup was taken.</summary>
    public long Index { get; init; }

    /// <summary>The cluster time at which the backup was taken, in Unix milliseconds.</summary>
    public long ClockUnixMs { get; init; }

    /// <summary>The number of workers.</summary>
    public int Workers => (int)Counts.Workers;

    /// <summary>The number of collections.</summary>
    public int Collections => (int)Counts.Collections;

    /// <summary>The number of shards.</summary>
    public int Shards => (int)Counts.Shards;

    /// <summary>The checksum of the backup's lines.</summary>
    public string Sha256 { get; init; } = "";

    /// <summary>Whether the cluster had seen signs that it took the place of a lost state.</summary>
    internal bool HasLostStateSigns { get; private init; }

    /// <summary>The members of all pools but the default one.</summary>
    internal int PoolMembers { get; private init; }

    /// <summary>The numbers that decide how much memory a restore needs.</summary>
    internal StateCounts Counts { get; private init; }

    // Only public properties are part of the JSON output.
    private ulong NextWorkerId { get; init; }

    private ulong NextShardId { get; init; }

    /// <summary>Whether this is the state of a node that has never been part of a cluster.</summary>
    public bool IsOfEmptyNode() => this is { ClusterUid: "", Workers: 0, Collections: 0 };

    /// <summary>Whether this backup's state has given out a worker or shard id that the other's has not.</summary>
    public bool HasHigherIdsThan(BackupSummary other) =>
        NextWorkerId > other.NextWorkerId || NextShardId > other.NextShardId;

    /// <summary>
    /// Returns when the backup was taken, in Unix milliseconds. A scheduled backup has that time at the start of its
    /// name. For any other file, this is <see cref="ClockUnixMs"/>.
    /// </summary>
    public long GetTakenUnixMs()
    {
        var namePrefix = Path.GetFileName(File).Split('-')[0];
        var hasTimeInName = DateTimeOffset.TryParseExact(
            namePrefix,
            "yyyyMMdd'T'HHmmss'Z'",
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var timeInName);
        return hasTimeInName ? timeInName.ToUnixTimeMilliseconds() : ClockUnixMs;
    }

    /// <summary>Returns a copy of this summary, updated with the information in one line of the backup.</summary>
    /// <exception cref="FormatException">The line's kind is unknown in this format version.</exception>
    /// <exception cref="KeyNotFoundException">The line lacks a required property.</exception>
    public BackupSummary WithLine(JsonProperty content) => content.Name switch
    {
        "totals" => WithTotals(content.Value) with { Counts = Counts.WithLine(content) },
        "poolMember" => this with { Counts = Counts.WithLine(content), PoolMembers = PoolMembers + 1 },
        "worker" or "shard" or "collection" or "settingsRevision" or "peer" or "absent" or "reranker" or "reshape"
            or "idempotency" or "history" or "lastingHistory" or "openOutage" or "revocation" or "restorePart" =>
            this with { Counts = Counts.WithLine(content) },
        _ => throw new FormatException($"'{content.Name}' is an unknown kind of line for this backup version"),
    };

    private BackupSummary WithTotals(JsonElement totals)
    {
        var summary = this with
        {
            Revision = totals.GetProperty("revision").GetInt64(),
            Index = totals.GetProperty("appliedIndex").GetInt64(),
            ClockUnixMs = totals.GetProperty("clockUnixMs").GetInt64(),
            NextWorkerId = ReadCounter(totals, "nextWorkerId"),
            NextShardId = ReadCounter(totals, "nextShardId"),
            HasLostStateSigns = totals.TryGetProperty("lostStateSigns", out _),
        };
        if (!IsValidTime(summary.ClockUnixMs))
        {
            throw new FormatException($"clockUnixMs {summary.ClockUnixMs} is not a valid time");
        }

        if (!totals.TryGetProperty("identity", out var identity))
        {
            return summary;
        }

        return summary with
        {
            ClusterNumber = identity.GetProperty("number").GetUInt64(),
            ClusterUid = identity.GetProperty("uid").GetString() ?? "",
        };
    }

    private static ulong ReadCounter(JsonElement totals, string name) =>
        totals.TryGetProperty(name, out var counter) ? counter.GetUInt64() : 0;

    private static bool IsValidTime(long unixMs) =>
        unixMs >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds()
        && unixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}
