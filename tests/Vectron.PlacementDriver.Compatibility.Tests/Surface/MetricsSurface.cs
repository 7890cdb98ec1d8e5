using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes a node's Prometheus metrics: their names (which include the units), types and labels.</summary>
internal static partial class MetricsSurface
{
    private const string TypePrefix = "# TYPE ";

    // It appears with the first snapshot, which a slow machine takes sooner. MonitoringTests checks it instead.
    private const string SnapshotHistogram = "vectron_pd_snapshot_duration_seconds";

    /// <summary>Parses the output of /metrics, ignoring the metrics of the runtime and the web server.</summary>
    public static IEnumerable<(string Name, string Description)> Describe(string text) =>
        ParseMetrics(text)
            .Where(line => line.Name.StartsWith("vectron_", StringComparison.Ordinal))
            .Where(line => !line.Name.StartsWith(SnapshotHistogram, StringComparison.Ordinal));

    private static IEnumerable<(string Name, string Description)> ParseMetrics(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            if (line.StartsWith(TypePrefix, StringComparison.Ordinal))
            {
                var fields = line[TypePrefix.Length..].Split(' ');
                yield return (fields[0], fields[1]);
            }
            else if (!line.StartsWith('#') && line.IndexOf('{', StringComparison.Ordinal) is > 0 and var braceIndex)
            {
                foreach (var label in LabelRegex().Matches(line[braceIndex..]).Select(match => match.Groups[1].Value))
                {
                    yield return ($"{line[..braceIndex]}{{{label}}}", "label");
                }
            }
        }
    }

    [GeneratedRegex("[{,]([a-zA-Z_][a-zA-Z0-9_]*)=\"")]
    private static partial Regex LabelRegex();
}
