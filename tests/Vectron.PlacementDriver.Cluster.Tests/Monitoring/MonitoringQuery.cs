using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>A PromQL query from the shipped dashboard or alerts, together with its legend or alert text.</summary>
internal sealed partial record MonitoringQuery(string Location, string Expression, string DisplayText)
{
    // Labels that Prometheus or its functions add.
    private static readonly HashSet<string> BuiltInLabels = ["job", "instance", "le"];

    /// <summary>The expression with Grafana's variables replaced, so that Prometheus can parse it.</summary>
    public string ExpandedExpression => Expression
        .Replace("$__rate_interval", "5m", StringComparison.Ordinal)
        .Replace("$job", "vectron-pd", StringComparison.Ordinal)
        .Replace("$node", ".+", StringComparison.Ordinal);

    /// <summary>Lists the series and labels that the query uses but the nodes do not export.</summary>
    public IEnumerable<string> FindMissingMetrics(ExportedMetrics exported)
    {
        var knownLabels = new HashSet<string>(BuiltInLabels, StringComparer.Ordinal);
        foreach (Match selector in SelectorRegex().Matches(Expression))
        {
            var series = selector.Groups[1].Value;
            if (series != "up" && exported.GetLabelNames(series) is null)
            {
                yield return $"{Location}: no node exports {series}";
                continue;
            }

            knownLabels.UnionWith(exported.GetLabelNames(series) ?? BuiltInLabels);
            foreach (Match label in LabelMatcherRegex().Matches(selector.Groups[2].Value))
            {
                if (!knownLabels.Contains(label.Groups[1].Value))
                {
                    yield return $"{Location}: {series} has no label {label.Groups[1].Value}";
                }
            }
        }

        var usedLabels = GroupingRegex().Matches(Expression).SelectMany(match => match.Groups[1].Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            .Concat(LabelPlaceholderRegex().Matches(DisplayText).Select(match => match.Groups[1].Value));
        foreach (var label in usedLabels.Where(label => !knownLabels.Contains(label)))
        {
            yield return $"{Location}: none of its series has the label {label}";
        }
    }

    [GeneratedRegex(@"\b(vectron_pd_\w+|dotnet_\w+|kestrel_\w+|up)\b(?:\{([^}]*)\})?")]
    private static partial Regex SelectorRegex();

    [GeneratedRegex("(\\w+)\\s*(?:=~|!~|!=|=)\\s*\"")]
    private static partial Regex LabelMatcherRegex();

    [GeneratedRegex(@"\b(?:by|on)\s*\(([^)]*)\)")]
    private static partial Regex GroupingRegex();

    // {{ end }} closes a block of an alert's template.
    [GeneratedRegex(@"\{\{\s*(?!end\b)(?:\$labels\.)?(\w+)\s*\}\}")]
    private static partial Regex LabelPlaceholderRegex();
}
