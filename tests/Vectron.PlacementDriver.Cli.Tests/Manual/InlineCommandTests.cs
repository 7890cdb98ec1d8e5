using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>The commands of <c>vectron-pd</c> in the manual's sentences and tables exist, and take the options that they are shown with.</summary>
public sealed partial class InlineCommandTests
{
    private static readonly Dictionary<string, string> PlaceholderValues = new()
    {
        ["HOST:PORT"] = "pd1:7001",
        ["TIME"] = "15m",
        ["KIND"] = "repair",
        ["RULE"] = "require",
        ["D"] = "cosine",
        ["NAME=VALUE"] = "max_workers=1",
        ["…"] = "docs --dimension 4",
    };

    private readonly RootCommand root = CommandTree.Build();

    [Fact]
    public void EveryInlineCommand_Parses()
    {
        var commands = CodeBlock.InlineCode.Where(inline => IsCommand(inline.Code)).ToArray();

        commands.Should().HaveCountGreaterThan(100);
        string.Join('\n', commands.SelectMany(command => FindErrors(command.Code).Select(error => $"{command}: {error}"))).Should().BeEmpty();
    }

    [Theory]
    [InlineData("vectron-pd stats")]
    [InlineData("worker dran ID")]
    [InlineData("shards [--problem]")]
    [InlineData("worker maintenance ID --wait")]
    [InlineData("status --output json|yaml")]
    public void WrongCommand_HasErrors(string command) => FindErrors(command).Should().NotBeEmpty();

    private bool IsCommand(string code) =>
        code.Split(' ') is [var first, _, ..] && (first is "vectron-pd" or "pd" || root.Subcommands.Any(command => command.Name == first));

    private IEnumerable<string> FindErrors(string synopsis)
    {
        var line = PlaceholderRegex().Replace(NotationRegex().Replace(synopsis, ""), match => PlaceholderValues.GetValueOrDefault(match.Value, "1"));
        var choices = ChoicesRegex().Match(line);
        return choices.Value.Split('|')
            .Select(choice => line.Remove(choices.Index, choices.Length).Insert(choices.Index, choice).Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(arguments => root.Parse(Synonyms.Translate(arguments) ?? arguments))
            .SelectMany(FindErrors);
    }

    private static IEnumerable<string> FindErrors(ParseResult parsed)
    {
        // A sentence may name a command without its arguments.
        var isNameOnly = parsed.Tokens.All(token => token.Type == TokenType.Command);

        // The parser takes an unknown option for an argument.
        var unknownOptions = parsed.Tokens.Where(token => token.Type == TokenType.Argument && token.Value.StartsWith("--", StringComparison.Ordinal));
        return isNameOnly ? [] : [.. parsed.Errors.Select(error => error.Message), .. unknownOptions.Select(token => $"{token} is not an option")];
    }

    [GeneratedRegex(@"^(?:vectron-)?pd |[\[\]\\]|,?\.\.\.")]
    private static partial Regex NotationRegex();

    [GeneratedRegex(@"(?<!\S)(?:[A-Z][A-Z:=_]*|…)(?![^\s|])")]
    private static partial Regex PlaceholderRegex();

    [GeneratedRegex(@"\S+\|\S+")]
    private static partial Regex ChoicesRegex();
}
