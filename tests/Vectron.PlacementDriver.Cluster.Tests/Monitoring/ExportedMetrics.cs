using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>Parses the nodes' /metrics output into series names and their label names.</summary>
internal sealed partial class ExportedMetrics
{
    private readonly Dictionary<string, HashSet<string>> labelsBySeries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> helpByFamily = new(StringComparer.Ordinal);

    /// <summary>The help text of each metric family, by name.</summary>
    public IReadOnlyDictionary<string, string> HelpByFamily => helpByFamily;

    /// <summary>Adds the series in one node's /metrics output.</summary>
    public void Add(string text)
    {
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (HelpLineRegex().Match(line) is { Success: true } help)
            {
                helpByFamily[help.Groups[1].Value] = help.Groups[2].Value;
            }
            else if (SampleLineRegex().Match(line) is { Success: true } sample)
            {
                ref var labels = ref System.Runtime.InteropServices.CollectionsMarshal.GetValueRefOrAddDefault(
                    labelsBySeries, sample.Groups[1].Value, out _);
                (labels ??= new HashSet<string>(StringComparer.Ordinal)).UnionWith(
                    LabelRegex().Matches(sample.Groups[2].Value).Select(label => label.Groups[1].Value));
            }
        }
    }

    /// <summary>Returns the label names of a series, or null if there is no such series.</summary>
    public IReadOnlySet<string>? GetLabelNames(string series) => labelsBySeries.GetValueOrDefault(series);

    [GeneratedRegex("^# HELP (\\S+) (.*)$")]
    private static partial Regex HelpLineRegex();

    [GeneratedRegex("^([a-zA-Z_:][\\w:]*)(?:\\{(.*)\\})? \\S+")]
    private static partial Regex SampleLineRegex();

    [GeneratedRegex("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"")]
    private static partial Regex LabelRegex();
}
