using System.CommandLine;
using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Explains a command line that cannot be parsed, in at most five lines.</summary>
internal static class UsageError
{
    private const int MaxProblems = 3;

    /// <summary>Writes what is wrong, how the command is used, and where its help is, to standard error.</summary>
    public static void Write(ParseResult parsed)
    {
        var (command, path) = (parsed.CommandResult.Command, GetPath(parsed.CommandResult));
        foreach (var problem in DescribeProblems(parsed).Distinct(StringComparer.Ordinal).Take(MaxProblems))
        {
            CommandOutput.WriteError(VisibleText.Of(problem));
        }

        CommandOutput.WriteNote($"usage: {FormatUsage(command, path)}");
        CommandOutput.WriteNote($"For more, run '{path} --help'.");
    }

    private static string FormatUsage(Command command, string path)
    {
        var arguments = command.Arguments
            .Select(argument => BracketIfOptional(FormatValue(argument), argument.Arity.MinimumNumberOfValues == 0));
        var options = command.Options
            .Where(option => !option.Hidden && !option.Recursive)
            .Select(option => BracketIfOptional(FormatOption(option), !option.Required));
        var direct = string.Join(' ', arguments.Concat(options).Prepend(path));
        if (command.Subcommands.Count == 0)
        {
            return direct;
        }

        var subcommands = $"{path} {string.Join('|', command.Subcommands.Select(subcommand => subcommand.Name))}";

        // A command without an action only groups its subcommands, and cannot run by itself.
        return command.Action is null ? subcommands : $"{direct}, or {subcommands}";
    }

    private static string BracketIfOptional(string text, bool isOptional) => isOptional ? $"[{text}]" : text;

    private static IEnumerable<string> DescribeProblems(ParseResult parsed)
    {
        // The words after an unknown one are probably its arguments, so only the first is named.
        var (command, unmatched) = (parsed.CommandResult.Command, parsed.UnmatchedTokens);
        if (unmatched is [var word, ..])
        {
            yield return DescribeUnmatched(command, word);
        }
        else if (command.Action is null)
        {
            yield return "a command is missing";
        }

        // The lines above replace the parser's errors about the command itself.
        foreach (var error in parsed.Errors.Where(error => error.SymbolResult is not CommandResult))
        {
            yield return error.SymbolResult switch
            {
                ArgumentResult { Tokens.Count: 0, Parent: CommandResult, Argument: var argument } => $"{FormatValue(argument)} is missing: {argument.Description}",
                ArgumentResult { Tokens.Count: 0, Parent: OptionResult option } => DescribeMissing(option),
                OptionResult { Tokens.Count: 0, Option.Arity.MaximumNumberOfValues: > 0 } option => DescribeMissing(option),
                _ => error.Message,
            };
        }
    }

    private static string DescribeUnmatched(Command command, string word)
    {
        if (word.StartsWith('-'))
        {
            return $"unknown option '{word}'";
        }

        var expectsCommand = command is { Subcommands.Count: > 0, Arguments.Count: 0 };
        return expectsCommand ? $"unknown command '{word}'" : $"unexpected argument '{word}'";
    }

    private static string DescribeMissing(OptionResult result) =>
        $"{result.Option.Name} {(result.IdentifierToken is null ? "is missing" : "needs a value")}: {result.Option.Description}";

    private static string GetPath(CommandResult result) => result.Parent is CommandResult parent ? $"{GetPath(parent)} {result.Command.Name}" : "vectron-pd";

    private static string FormatValue(Argument argument) => $"<{argument.HelpName ?? argument.Name}>{(argument.Arity.MaximumNumberOfValues > 1 ? "..." : "")}";

    private static string FormatOption(Option option) =>
        option.Arity.MinimumNumberOfValues == 0 && option.Arity.MaximumNumberOfValues <= 1 ? option.Name : $"{option.Name} <{option.HelpName ?? "value"}>";
}
