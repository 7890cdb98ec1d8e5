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

            var isNew = seen.Add(VaryingPartRegex().Replace(reason.Value, ""));
            yield return isNew ? line : $"{line[..reason.Index]}The reason is the same as above.";
        }
    }

    [GeneratedRegex(@"(?<=Shard \d+ is waiting\. ).+")]
    private static partial Regex ReasonRegex();

    // Durations and shard ids are ignored when reasons are compared. A countdown may advance between two lines, and a
    // reason names a shard only as an example.
    [GeneratedRegex(@"\d+ (s|min|h)\b|shard \d+")]
    private static partial Regex VaryingPartRegex();
}
