namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// The released lines that this build changes on purpose, each with the line that replaces it, or null. The changelog
/// has an upgrade step for each.
/// </summary>
internal static class IntendedChanges
{
    private static readonly Dictionary<string, string?> CurrentByReleased = new(StringComparer.Ordinal);

    // No node ever made these calls to another. Each name stands for a call or its messages, in the protos and in C#.
    private static readonly string[] RemovedNames =
        ["ResignRequest", "ResignResponse", "SynchronizeRequest", "SynchronizeResponse"];

    /// <summary>Returns the lines that this build must have in place of the released ones.</summary>
    public static IEnumerable<string> Apply(IEnumerable<string> releasedLines) =>
        releasedLines.Where(line => !RemovedNames.Any(name => line.Contains(name, StringComparison.Ordinal)))
            .Select(line => CurrentByReleased.GetValueOrDefault(line, line))
            .OfType<string>();
}
