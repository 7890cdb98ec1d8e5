using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>Checks that links between pages, and page paths in code and scripts, are not broken.</summary>
public sealed partial class ManualLinkTests
{
    private static readonly string[] Folders = ["src", "tests", "protos"];
    private static readonly string[] SourcePatterns = ["*.cs", "*.proto", "*.yml", "*.sh"];

    [Fact]
    public void PageLinks_PointToExistingFilesAndHeadings() =>
        ManualPage.All
            .SelectMany(page => page.RelativeLinks.Where(link => !Resolves(page, link))
                .Select(link => $"{Repository.Relative(page.FullPath)}: {link}"))
            .Should().BeEmpty();

    [Fact]
    public void PagePathsInCode_PointToExistingPages() =>
        Folders
            .SelectMany(folder => SourcePatterns.SelectMany(pattern => Repository.Files(folder, pattern)))
            .SelectMany(file => Mention().Matches(File.ReadAllText(file))
                .Where(match => !File.Exists(Path.Combine(Repository.Root, match.Value)))
                .Select(match => $"{Repository.Relative(file)}: {match.Value}"))
            .Should().BeEmpty();

    [Fact]
    public void Readme_LinksToEveryPageOfTheManual() =>
        Repository.Files("docs", "*.md").Select(Repository.Relative)
            .Except(ManualPage.All[0].RelativeLinks)
            .Should().Equal(["docs/changing-decisions.md"], "the contributing guide links to this page");

    private static bool Resolves(ManualPage page, string link)
    {
        var parts = link.Split('#');
        var target = parts[0].Length == 0 ? page.FullPath : Path.GetFullPath(parts[0], Path.GetDirectoryName(page.FullPath)!);
        return parts.Length == 1
            ? Path.Exists(target)
            : ManualPage.All.FirstOrDefault(other => other.FullPath == target)?.HasAnchor(parts[1]) == true;
    }

    [GeneratedRegex(@"\bdocs/[a-z-]+\.md\b")]
    private static partial Regex Mention();
}
