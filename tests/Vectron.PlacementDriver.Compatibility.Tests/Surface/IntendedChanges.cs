namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// The released lines that this build changes on purpose, each with the line that replaces it, or null. The changelog
/// has an upgrade step for each.
/// </summary>
internal static class IntendedChanges
{
    private static readonly Dictionary<string, string?> CurrentByReleased = new(StringComparer.Ordinal)
    {
        // A gateway searches only one shard by default.
        ["flag -shards-per-collection: value, by default '16'"] = "flag -shards-per-collection: value, by default '1'",
        ["shards_per_collection: Count, 1 to 4096, by default 16"] =
            "shards_per_collection: Count, 1 to 4096, by default 1",

        // A gateway keeps routes for 30 s by default.
        ["route_grace_ms: Milliseconds, 0 to 600000, by default 2000"] =
            "route_grace_ms: Milliseconds, 0 to 600000, by default 32000",

        // A node no longer warns of a volume without locks, but refuses it.
        ["event 2118: DirectoryNotLocked"] = null,

        // A node refuses to start if it cannot convert the log of level 1.
        ["event 2110: LogNotConverted"] = null,

        // No node serves at a level that cannot guard against a lost state.
        ["event 3263: LevelTooLow"] = null,

        // Only nodes older than the newest release needed this option.
        ["vectron-pd haproxy-config --tls-checks: optional, 0 to 1 Boolean"] = null,
    };

    /// <summary>Returns the lines that this build must have in place of the released ones.</summary>
    public static IEnumerable<string> Apply(IEnumerable<string> releasedLines) =>
        releasedLines.Select(line => CurrentByReleased.GetValueOrDefault(line, line)).OfType<string>();
}
