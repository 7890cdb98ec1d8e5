using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>A fenced block of the manual, which consists of the README and the pages in <c>docs</c>.</summary>
/// <param name="Page">The file name of the page.</param>
/// <param name="Language">The word after the opening fence, if any.</param>
/// <param name="Text">The lines between the fences, without the indentation of a list.</param>
internal sealed partial record CodeBlock(string Page, string Language, string Text)
{
    private static readonly (string Name, string Text)[] Pages =
    [
        .. Repository.GetFiles("docs", "*.md")
            .Append(Path.Combine(Repository.Root, "README.md"))
            .Select(path => (Path.GetFileName(path), File.ReadAllText(path).ReplaceLineEndings("\n"))),
    ];

    public static IReadOnlyList<CodeBlock> All { get; } =
    [
        .. Pages.SelectMany(page => FenceRegex().Matches(page.Text).Select(match => new CodeBlock(
            page.Name,
            match.Groups["language"].Value,
            string.Join('\n', match.Groups["line"].Captures.Select(line => line.Value))))),
    ];

    /// <summary>The code in backticks outside the blocks, with the name of its page.</summary>
    public static IEnumerable<(string Page, string Code)> InlineCode => Pages.SelectMany(page => InlineCodeRegex()
        .Matches(FenceRegex().Replace(page.Text, ""))
        .Select(match => (page.Name, match.Groups[1].Value.ReplaceLineEndings(" "))));

    /// <summary>The commands that follow a prompt, each with what it prints. A block without prompts has none.</summary>
    public IReadOnlyList<(string Command, string Output)> Prompts =>
        [.. PromptRegex().Matches(Text).Select(match => (match.Groups["command"].Value, match.Groups["output"].Value))];

    /// <summary>Returns the only block of a page that contains a text.</summary>
    public static CodeBlock Find(string page, string text) =>
        All.Where(block => block.Page == page && block.Text.Contains(text, StringComparison.Ordinal))
            .Should().ContainSingle("a test refers to the block of {0} that contains '{1}'", page, text).Subject;

    public override string ToString() => $"{Page}: {Text.Split('\n')[0]}";

    [GeneratedRegex(@"^(?<indent> *)```(?<language>.*)\n(?:(?:\k<indent>(?<line>.*)|(?<line>))\n)*?\k<indent>```$", RegexOptions.Multiline)]
    private static partial Regex FenceRegex();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex InlineCodeRegex();

    [GeneratedRegex(@"^\$ (?<command>(?:.*\\\n)*.*)(?<output>(?:\n(?!\$ ).*)*)", RegexOptions.Multiline)]
    private static partial Regex PromptRegex();
}
