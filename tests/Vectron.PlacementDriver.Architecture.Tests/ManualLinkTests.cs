using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that links between Markdown pages, and paths to those pages in code and scripts, are not broken.</summary>
public sealed partial class ManualLinkTests
{
    private const string IndexPage = "docs/README.md";

    private static readonly string[] SourceFolders = ["src", "tests", "protos", "docs"];
    private static readonly string[] SourcePatterns = ["*.cs", "*.js", "*.proto", "*.yml", "*.sh", "*.service"];

    private static readonly string[] SourceFiles =
    [
        .. SourceFolders.SelectMany(folder => SourcePatterns.SelectMany(name => Repository.GetFiles(folder, name))),
        Path.Combine(Repository.Root, "docker-compose.yml"),
    ];

    [Fact]
    public void PageLinks_PointToExistingFilesAndHeadings() =>
        ManualPage.All
            .SelectMany(page => page.RelativeLinks.Where(link => !IsValidLink(page, link))
                .Select(link => $"{Repository.GetRelativePath(page.FullPath)}: {link}"))
            .Should().BeEmpty();

    [Fact]
    public void PagePathsInCode_PointToExistingPages() =>
        FindBrokenInCode(PagePathRegex(), match => match.Value).Should().BeEmpty();

    [Fact]
    public void HeadingsThatMessagesName_AreOnThosePages() =>
        FindBrokenInCode(
            NamedHeadingRegex(),
            match => $"{match.Groups["page"].Value}#{ManualPage.ToAnchor(match.Groups["title"].Value)}")
            .Should().BeEmpty();

    [Fact]
    public void Readme_LinksToTheIndex() => ManualPage.All[0].RelativeLinks.Should().Contain(IndexPage);

    [Fact]
    public void Index_LinksToEveryPageOfTheManual()
    {
        var index = ManualPage.All.Single(page => Repository.GetRelativePath(page.FullPath) == IndexPage);
        var linkedPages = index.RelativeLinks.Select(link => $"docs/{link.Split('#')[0]}");

        Repository.GetFiles("docs", "*.md").Select(Repository.GetRelativePath)
            .Except([IndexPage, .. linkedPages])
            .Should().BeEmpty();
    }

    private static IEnumerable<string> FindBrokenInCode(Regex reference, Func<Match, string> getLink) => SourceFiles
        .SelectMany(file => reference.Matches(File.ReadAllText(file))
            .Where(match => !IsValidLink(ManualPage.All[0], getLink(match)))
            .Select(match => $"{Repository.GetRelativePath(file)}: {match.Value}"));

    private static bool IsValidLink(ManualPage page, string link)
    {
        var parts = link.Split('#');
        var target = parts[0].Length == 0 ? page.FullPath : Path.GetFullPath(parts[0], Path.GetDirectoryName(page.FullPath)!);
        return parts.Length == 1
            ? Path.Exists(target)
            : ManualPage.All.FirstOrDefault(other => other.FullPath == target)?.HasAnchor(parts[1]) == true;
    }

    [GeneratedRegex(@"\bdocs/[a-z/-]+\.md\b(?:#[a-z][a-z0-9-]*)?")]
    private static partial Regex PagePathRegex();

    [GeneratedRegex(@"'(?<title>[A-Z][^'\n]+)' in (?<page>docs/[a-z/-]+\.md)")]
    private static partial Regex NamedHeadingRegex();
}
