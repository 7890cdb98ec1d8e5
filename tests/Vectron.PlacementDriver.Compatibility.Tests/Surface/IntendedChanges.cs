namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// The released lines that this build changes on purpose, each with the line that replaces it, or null. The changelog
/// has an upgrade step for each.
/// </summary>
internal static class IntendedChanges
{
    private static readonly Dictionary<string, string?> CurrentByReleased = new(StringComparer.Ordinal)
    {
        // Format 13 drops nothing, and format 12 is no longer written.
        ["event 3509: LogOmissions"] = null,
    };

    /// <summary>Returns the lines that this build must have in place of the released ones.</summary>
    public static IEnumerable<string> Apply(IEnumerable<string> releasedLines) =>
        releasedLines.Select(line => CurrentByReleased.GetValueOrDefault(line, line)).OfType<string>();
}
