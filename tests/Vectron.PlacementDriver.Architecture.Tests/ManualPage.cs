using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>
/// A Markdown file of the repository, with its links and the anchors that GitHub generates for its headings.
/// </summary>
internal sealed partial class ManualPage(string path)
{
    private readonly string text = CodeBlockRegex().Replace(File.ReadAllText(path), "");

    /// <summary>Every page of the repository, excluding packages and build output. The README is first.</summary>
    public static IReadOnlyList<ManualPage> All { get; } =
    [
        new(Path.Combine(Repository.Root, "README.md")),
        .. Repository.GetFiles("docs", "*.md").Concat(Repository.GetFiles("src", "*.md")).Concat(Repository.GetFiles("tests", "*.md"))
            .Select(file => new ManualPage(file)),
    ];

    public string FullPath { get; } = path;

    /// <summary>The links and images that point to files in the repository.</summary>
    public IEnumerable<string> RelativeLinks => LinkRegex().Matches(text)
        .Select(match => match.Groups["target"].Value)
        .Where(target => !target.Contains("://", StringComparison.Ordinal));

    /// <summary>Whether the page has a heading with this anchor.</summary>
    public bool HasAnchor(string anchor) =>
        HeadingRegex().Matches(text).Any(match => ToAnchor(match.Groups["title"].Value) == anchor);

    /// <summary>Returns the anchor of a heading.</summary>
    public static string ToAnchor(string title) =>
        InvalidAnchorCharacterRegex().Replace(title.Trim().ToLowerInvariant(), "").Replace(' ', '-');

    [GeneratedRegex(@"^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlockRegex();

    [GeneratedRegex("""\]\((?<target>[^)\s]+)\)|src(?:set)?="(?<target>[^"]+)""")]
    private static partial Regex LinkRegex();

    [GeneratedRegex("^#+ (?<title>.+)$", RegexOptions.Multiline)]
    private static partial Regex HeadingRegex();

    [GeneratedRegex(@"[^\p{L}\p{N} _-]")]
    private static partial Regex InvalidAnchorCharacterRegex();
}
