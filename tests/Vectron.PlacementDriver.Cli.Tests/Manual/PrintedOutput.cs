using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>
/// Compares output that the manual shows with real output. <c>...</c> and <c>…</c> stand for any text. Random ids,
/// times, positions in the log, random ports and the widths of columns may differ.
/// </summary>
internal static partial class PrintedOutput
{
    /// <summary>Whether the real output is what the manual shows.</summary>
    /// <param name="shown">The output in the manual.</param>
    /// <param name="real">The output of the program.</param>
    /// <param name="countsVary">
    /// Also lets numbers and the roles of replicas differ, which depend on the timing of elections. The feature level must still match.
    /// </param>
    public static bool Matches(string shown, string real, bool countsVary)
    {
        var parts = EllipsisRegex().Split(Normalize(shown, countsVary)).Select(Regex.Escape);
        return Regex.IsMatch(Normalize(real, countsVary), $"^{string.Join(".*", parts)}$", RegexOptions.NonBacktracking);
    }

    private static string Normalize(string text, bool countsVary)
    {
        text = VolatileRegex().Replace(text, "#");
        text = countsVary ? CountRegex().Replace(text, "#") : text;
        return PaddingRegex().Replace(text, " ").Trim();
    }

    [GeneratedRegex(@" ?(?:\.\.\.|…) ?")]
    private static partial Regex EllipsisRegex();

    [GeneratedRegex("""
        \b(?:[0-9a-f]{16}){1,2}\b | \d{4}-?\d\d-?\d\d[T\ ][\d:]+Z | (?<=(?:revision|index|term|UnixMs|unix_ms)[\ :"-]+)\d+ | (?<=127\.0\.0\.1:)\d{5} | \d+\ m?s\ ago
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex VolatileRegex();

    // A number, a list such as "1, 2 and 4 more", or a role.
    [GeneratedRegex(@"(?<!(?:feature level |featureLevel"":)\d*)\d+(?:(?:[.,] ?| and )\d+(?: more)?)*|(?<=\()(?:leader|follower)")]
    private static partial Regex CountRegex();

    [GeneratedRegex(@"[\s─]+")]
    private static partial Regex PaddingRegex();
}
