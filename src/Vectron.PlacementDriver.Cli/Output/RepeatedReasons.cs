namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Shortens lines that give the same reason for a wait. One silent worker can hold up several findings.</summary>
internal static class RepeatedReasons
{
    /// <summary>Returns the lines, with each reason written out only the first time.</summary>
    /// <param name="lines">The lines.</param>
    /// <param name="reasons">The reasons with which lines can end.</param>
    public static IEnumerable<string> Shorten(IEnumerable<string> lines, IReadOnlyList<string> reasons)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var line in lines)
        {
            // One reason may end with another.
            var reason = reasons.Where(each => line.EndsWith(each, StringComparison.Ordinal))
                .MaxBy(each => each.Length);
            var isRepeated = reason is not null && !seen.Add(reason);
            yield return isRepeated ? $"{line[..^reason!.Length]}The reason is the same as above." : line;
        }
    }
}
