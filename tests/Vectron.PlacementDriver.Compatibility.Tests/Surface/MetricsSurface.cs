using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes a node's Prometheus metrics: their names (which include the units), types and labels.</summary>
internal static partial class MetricsSurface
{
    private const string TypePrefix = "# TYPE ";

    /// <summary>Parses the output of /metrics, ignoring the metrics of the runtime and the web server.</summary>
    public static IEnumerable<(string Name, string Is)> Describe(string text) =>
        Read(text).Where(line => line.Name.StartsWith("vectron_", StringComparison.Ordinal));

    private static IEnumerable<(string Name, string Is)> Read(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            if (line.StartsWith(TypePrefix, StringComparison.Ordinal))
            {
                var words = line[TypePrefix.Length..].Split(' ');
                yield return (words[0], words[1]);
            }
            else if (!line.StartsWith('#') && line.IndexOf('{', StringComparison.Ordinal) is > 0 and var start)
            {
                foreach (var label in Label().Matches(line[start..]).Select(match => match.Groups[1].Value))
                {
                    yield return ($"{line[..start]}{{{label}}}", "label");
                }
            }
        }
    }

    [GeneratedRegex("[{,]([a-zA-Z_][a-zA-Z0-9_]*)=\"")]
    private static partial Regex Label();
}
