using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that the pages of the manual are short, work everywhere, and describe only the present version.</summary>
public sealed partial class ManualStyleTests
{
    private const int MaxWords = 38_000;

    private static readonly string[] UncountedPaths =
        ["docs/CHANGELOG.md", "docs/CONTRIBUTING.md", "docs/development/"];

    private static readonly string[] Pages = [Path.Combine(Repository.Root, "README.md"), .. Repository.GetFiles("docs", "*.md")];

    // Words are counted as by "wc -w".
    [Fact]
    public void PagesForUsers_StayWithinTheirBudgetOfWords() =>
        Pages.Where(IsForUsers)
            .Sum(page => File.ReadAllText(page).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length)
            .Should().BeLessThanOrEqualTo(MaxWords, "detail that no user acts on belongs in the design notes");

    // Such pages cannot both be checked out on macOS or Windows.
    [Fact]
    public void PageNames_DifferInMoreThanLetterCase() =>
        Pages.Select(page => page.ToUpperInvariant()).Should().OnlyHaveUniqueItems();

    [Fact]
    public void FeatureLevelsAndEarlierReleases_AreNamedOnlyInTheUpgradeGuideAndTheChangelog() =>
        Pages.Where(page => EarlierVersionRegex().IsMatch(File.ReadAllText(page))).Select(Repository.GetRelativePath)
            .Should().BeEquivalentTo("docs/upgrading.md", "docs/CHANGELOG.md");

    // Text logs print no event numbers, so a reader could not find them.
    [Fact]
    public void LogMessages_AreNotCitedByNumber() => FindInPages(EventNumberRegex()).Should().BeEmpty();

    // With http_proxy set, curl sends even a call to localhost to that proxy, and a waiting loop never ends.
    [Fact]
    public void CurlCommands_BypassAnHttpProxy() => FindInPages(CurlWithoutNoProxyRegex()).Should().BeEmpty();

    private static bool IsForUsers(string page) =>
        !UncountedPaths.Any(path => Repository.GetRelativePath(page).StartsWith(path, StringComparison.Ordinal));

    private static IEnumerable<string> FindInPages(Regex pattern) => Pages.SelectMany(page => pattern
        .Matches(File.ReadAllText(page))
        .Select(match => $"{Repository.GetRelativePath(page)}: {match.Value}"));

    // A level's number may follow a link, as in "[feature level](upgrading.md) 2".
    [GeneratedRegex(@"\blevels?(?:\]\([^)]*\))?\s+\d|\b(?:first|earlier)\s+(?:release|version)", RegexOptions.IgnoreCase)]
    private static partial Regex EarlierVersionRegex();

    [GeneratedRegex(@"\bevents?\s+\d{4}\b|^\| \d{4} \|", RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex EventNumberRegex();

    [GeneratedRegex(@"\bcurl (?!.*--noproxy '\*').*")]
    private static partial Regex CurlWithoutNoProxyRegex();
}
