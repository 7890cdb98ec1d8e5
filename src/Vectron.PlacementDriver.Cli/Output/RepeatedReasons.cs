using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Shortens lines that give the same reason for a wait. One silent worker can hold up several findings.</summary>
internal static partial class RepeatedReasons
{
    /// <summary>Returns the lines, with each reason written out only the first time.</summary>
    public static IEnumerable<string> Shorten(IEnumerable<string> lines)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var line in lines)
        {
            var reason = ReasonRegex().Match(line);
            if (!reason.Success)
            {
                yield return line;
                continue;
            }

            var comparableReason = VaryingPartRegex().Replace(reason.Value, "");
            var isNew = seen.Add(comparableReason);
            var textBeforeReason = line[..reason.Index];
            yield return isNew ? line : $"{textBeforeReason}The reason is the same as above.";
        }
    }

    // The reason is the rest of the line after "Shard 7 is waiting. ".
    [GeneratedRegex(@"(?<=Shard \d+ is waiting\. ).+")]
    private static partial Regex ReasonRegex();

    // Durations and shard ids are ignored when reasons are compared. A countdown may advance between two lines, and a
    // reason names a shard only as an example.
    [GeneratedRegex(@"\d+ (s|min|h)\b|shard \d+")]
    private static partial Regex VaryingPartRegex();
}
