using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>
/// A Markdown file of the repository, with its links and the anchors that GitHub generates for its headings.
/// </summary>
internal sealed partial class ManualPage(string path)
{
    private readonly string text = CodeBlock().Replace(File.ReadAllText(path), "");

    /// <summary>Every page of the repository, excluding packages and build output.</summary>
    public static IReadOnlyList<ManualPage> All { get; } =
    [
        new(Path.Combine(Repository.Root, "README.md")),
        .. Repository.Files("docs", "*.md").Concat(Repository.Files("src", "*.md")).Concat(Repository.Files("tests", "*.md"))
            .Select(file => new ManualPage(file)),
    ];

    public string FullPath { get; } = path;

    /// <summary>The links and images that point to files in the repository.</summary>
    public IEnumerable<string> RelativeLinks => Link().Matches(text)
        .Select(match => match.Groups["target"].Value)
        .Where(target => !target.Contains("://", StringComparison.Ordinal));

    /// <summary>Whether the page has a heading with this anchor.</summary>
    public bool HasAnchor(string anchor) => Heading().Matches(text).Any(match => Anchor(match.Groups["title"].Value) == anchor);

    private static string Anchor(string title) =>
        NotInAnchors().Replace(title.Trim().ToLowerInvariant(), "").Replace(' ', '-');

    [GeneratedRegex(@"^ *```.*?^ *```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex("""\]\((?<target>[^)\s]+)\)|src(?:set)?="(?<target>[^"]+)""")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (?<title>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\p{L}\p{N} _-]")]
    private static partial Regex NotInAnchors();
}
