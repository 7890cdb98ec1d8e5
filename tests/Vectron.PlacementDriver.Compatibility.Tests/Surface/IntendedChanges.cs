namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// The released lines that this build changes on purpose, each with the line that replaces it, or null. The changelog
/// has an upgrade step for each.
/// </summary>
internal static class IntendedChanges
{
    private static readonly Dictionary<string, string?> CurrentByReleased = new(StringComparer.Ordinal)
    {
        // An unknown figure is null.
        ["MembersReport.nodes[].clockOffsetMs: Int64"] = "MembersReport.nodes[].clockOffsetMs: Int64 or null",
        ["MembersReport.nodes[].diskFreeBytes: Int64"] = "MembersReport.nodes[].diskFreeBytes: Int64 or null",
        ["MembersReport.nodes[].diskTotalBytes: Int64"] = "MembersReport.nodes[].diskTotalBytes: Int64 or null",
        ["MembersReport.nodes[].index: Int64"] = "MembersReport.nodes[].index: Int64 or null",
        ["MembersReport.nodes[].snapshotIndex: Int64"] = "MembersReport.nodes[].snapshotIndex: Int64 or null",
        ["MembersReport.nodes[].term: Int64"] = "MembersReport.nodes[].term: Int64 or null",
        ["WorkersReport.workers[].cpuPercent: Double"] = "WorkersReport.workers[].cpuPercent: Double or null",
        ["WorkersReport.workers[].diskPercent: Double"] = "WorkersReport.workers[].diskPercent: Double or null",
        ["WorkersReport.workers[].memoryPercent: Double"] = "WorkersReport.workers[].memoryPercent: Double or null",
        ["WorkersReport.workers[].vectors: Int64"] = "WorkersReport.workers[].vectors: Int64 or null",

        // The workers of the recorded run report no load.
        ["workers-json.workers[].cpuPercent: number"] = null,
        ["workers-json.workers[].diskPercent: number"] = null,
        ["workers-json.workers[].memoryPercent: number"] = null,
        ["workers-json.workers[].vectors: number"] = null,
    };

    // No node ever made these calls to another. Each name stands for a call or its messages, in the protos and in C#.
    private static readonly string[] RemovedNames =
        ["ResignRequest", "ResignResponse", "SynchronizeRequest", "SynchronizeResponse"];

    /// <summary>Returns the lines that this build must have in place of the released ones.</summary>
    public static IEnumerable<string> Apply(IEnumerable<string> releasedLines) =>
        releasedLines.Where(line => !RemovedNames.Any(name => line.Contains(name, StringComparison.Ordinal)))
            .Select(line => CurrentByReleased.GetValueOrDefault(line, line))
            .OfType<string>();
}
