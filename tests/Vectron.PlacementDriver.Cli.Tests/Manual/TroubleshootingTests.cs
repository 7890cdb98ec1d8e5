using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>The manual has an entry for every alert and every check, and for nothing else.</summary>
public sealed partial class TroubleshootingTests
{
    // Each alert's text, starting with its name.
    private static readonly string[] Alerts = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "alerts.yml")).Split("- alert: ")[1..];

    [Fact]
    public void EveryAlert_HasAnEntry() =>
        ShouldHaveEntries("troubleshooting.md", HeadingRegex(), Alerts.Select(GetName));

    [Fact]
    public void EveryAlert_LinksToItsEntry() => Alerts
        .Where(alert => !alert.Contains($"runbook_url: docs/troubleshooting.md#{GetName(alert).ToLowerInvariant()}\n", StringComparison.Ordinal))
        .Select(GetName)
        .Should().BeEmpty();

    [Fact]
    public void EveryCheck_HasAnEntry() =>
        ShouldHaveEntries("health.md", CheckRowRegex(), Checks.All.Select(check => check.Name));

    private static void ShouldHaveEntries(string page, Regex entry, IEnumerable<string> expected)
    {
        var text = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, page));
        var names = expected.ToArray();
        var entries = entry.Matches(text).SelectMany(match => match.Groups[1].Captures)
            .Select(capture => capture.Value).ToArray();

        names.Except(entries).Should().BeEmpty($"each needs an entry in {page}");
        entries.Except(names).Should().BeEmpty($"{page} should describe only what exists");
    }

    private static string GetName(string alert) => alert.Split('\n')[0].Trim();

    [GeneratedRegex(@"^### (\w+)$", RegexOptions.Multiline)]
    private static partial Regex HeadingRegex();

    [GeneratedRegex(@"^\|(?:,? `([\w-]+)`)+ \|", RegexOptions.Multiline)]
    private static partial Regex CheckRowRegex();
}
