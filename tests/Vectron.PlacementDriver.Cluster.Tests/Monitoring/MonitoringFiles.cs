using System.Text.Json;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>The dashboard and the alerts that the repository ships.</summary>
internal static partial class MonitoringFiles
{
    /// <summary>The folder that contains these files.</summary>
    public static string Folder { get; } =
        Path.Combine(Repository.Root, "src", "Vectron.PlacementDriver.Server", "Monitoring");

    /// <summary>The text of the manual's page that lists every metric.</summary>
    public static string MetricsPageText =>
        File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", "metrics.md"));

    /// <summary>Returns the queries of all dashboard panels and annotations.</summary>
    public static IReadOnlyList<MonitoringQuery> ReadDashboardQueries()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(
            Path.Combine(Folder, "grafana", "dashboards", "placement-driver.json")));
        var root = dashboard.RootElement;
        var panels = root.GetProperty("panels").EnumerateArray()
            .Where(panel => panel.TryGetProperty("targets", out _))
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray().Select(target => new MonitoringQuery(
                $"panel '{panel.GetProperty("title")}'",
                target.GetProperty("expr").GetString()!,
                target.GetProperty("legendFormat").GetString()!)));
        var annotations = root.GetProperty("annotations").GetProperty("list").EnumerateArray()
            .Select(annotation => new MonitoringQuery($"annotation '{annotation.GetProperty("name")}'", annotation.GetProperty("expr").GetString()!, ""));
        return [.. panels, .. annotations];
    }

    /// <summary>Returns the query of each alert, together with its labels and annotations.</summary>
    public static IReadOnlyList<MonitoringQuery> ReadAlertQueries() => [.. AlertRegex()
        .Matches(File.ReadAllText(Path.Combine(Folder, "alerts.yml")))
        .Select(match => new MonitoringQuery(
            $"alert {match.Groups["name"].Value}",
            WhitespaceRegex().Replace(match.Groups["expr"].Value.Replace(">-", "", StringComparison.Ordinal), " ").Trim(),
            match.Groups["rest"].Value))];

    [GeneratedRegex(@"- alert: (?<name>\w+)\n\s+expr: (?<expr>.*?)\n\s+(?:for|labels):(?<rest>.*?)(?=\n\s*- alert:|\z)", RegexOptions.Singleline)]
    private static partial Regex AlertRegex();

    [GeneratedRegex(@"\s+")]
    private static partial Regex WhitespaceRegex();
}
