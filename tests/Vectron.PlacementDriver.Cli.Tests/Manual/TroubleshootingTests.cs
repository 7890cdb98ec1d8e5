using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Health;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>The manual has an entry for every alert and every check, and for nothing else.</summary>
public sealed partial class TroubleshootingTests
{
    private const string VerifyHeading = "### Checks of `verify`";

    // Each alert's text, starting with its name.
    private static readonly string[] Alerts = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "alerts.yml")).Split("- alert: ")[1..];

    [Fact]
    public void EveryAlert_HasAnEntry() =>
        ShouldHaveEntries(ReadPage("alerts.md"), HeadingRegex(), Alerts.Select(GetName));

    [Fact]
    public void EveryAlert_LinksToItsEntry() => Alerts
        .Where(alert => !alert.Contains(
            $"runbook_url: docs/reference/alerts.md#{GetName(alert).ToLowerInvariant()}\n", StringComparison.Ordinal))
        .Select(GetName)
        .Should().BeEmpty();

    [Fact]
    public void EveryCheck_HasAnEntry()
    {
        var section = ReadPage("health.md").Split(VerifyHeading)[0];

        ShouldHaveEntries(section, CheckRowRegex(), Checks.All.Select(check => check.Name));
    }

    [Fact]
    public void EveryCheckOfVerify_HasAnEntry()
    {
        var section = ReadPage("health.md").Split(VerifyHeading)[1];
        var checks = typeof(Checks.Verify).GetFields().Select(field => (CheckDefinition)field.GetValue(null)!);

        ShouldHaveEntries(section, CheckRowRegex(), checks.Select(check => check.Name));
    }

    private static string ReadPage(string page) => File.ReadAllText(Path.Combine(AppContext.BaseDirectory, page));

    private static void ShouldHaveEntries(string text, Regex entry, IEnumerable<string> expected)
    {
        var names = expected.ToArray();
        var entries = entry.Matches(text).SelectMany(match => match.Groups[1].Captures)
            .Select(capture => capture.Value).ToArray();

        names.Except(entries).Should().BeEmpty("each needs an entry in the manual");
        entries.Except(names).Should().BeEmpty("the manual should describe only what exists");
    }

    private static string GetName(string alert) => alert.Split('\n')[0].Trim();

    [GeneratedRegex(@"^## (\w+)$", RegexOptions.Multiline)]
    private static partial Regex HeadingRegex();

    [GeneratedRegex(@"^\|(?:,? `([\w-]+)`)+ \|", RegexOptions.Multiline)]
    private static partial Regex CheckRowRegex();
}
