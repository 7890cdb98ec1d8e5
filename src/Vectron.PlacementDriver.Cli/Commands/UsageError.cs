using System.CommandLine;
using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Explains a command line that cannot be parsed, in at most five lines.</summary>
internal static class UsageError
{
    private const int MaxProblems = 3;

    /// <summary>Writes what is wrong, how the command is used, and where its help is, to standard error.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="swallowedWord">What <see cref="SwallowedWords"/> has found; null for nothing.</param>
    public static void Write(ParseResult parsed, string? swallowedWord)
    {
        var problems = DescribeProblems(parsed).Prepend(swallowedWord).OfType<string>()
            .Distinct(StringComparer.Ordinal)
            .Take(MaxProblems)
            .ToArray();
        FailureOutput.ShowJson(parsed, ExitCode.WrongUsage, string.Join("; ", problems));
        var command = parsed.CommandResult.Command;
        var path = GetPath(parsed.CommandResult);
        foreach (var problem in problems)
        {
            CommandOutput.WriteError(VisibleText.Of(problem));
        }

        CommandOutput.WriteNote($"usage: {FormatUsage(command, path)}");
        CommandOutput.WriteNote($"For more, run '{path} --help'.");
    }

    // Returns the words that lead to a command, such as "vectron-pd worker drain".
    private static string GetPath(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{GetPath(parent)} {result.Command.Name}" : "vectron-pd";

    private static IEnumerable<string> DescribeProblems(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        if (parsed.UnmatchedTokens.Count > 0)
        {
            // Name only the first unknown word, because the later words are probably its arguments.
            yield return DescribeUnmatched(parsed, parsed.UnmatchedTokens[0]);
        }
        else if (OnlyGroupsSubcommands(command))
        {
            yield return "a command is missing";
        }

        // The lines above replace the parser's errors about the command itself.
        foreach (var error in parsed.Errors.Where(error => error.SymbolResult is not CommandResult))
        {
            yield return DescribeError(error);
        }
    }

    private static string DescribeUnmatched(ParseResult parsed, string word)
    {
        if (word.StartsWith('-'))
        {
            // The value may be a secret.
            return $"unknown option '{word.Split('=')[0]}'";
        }

        // In "pause rebalance", the parser skips the unknown word and finds the command "rebalance".
        var leadingTokens = parsed.Tokens.TakeWhile(token => token.Type != TokenType.Command);
        var isFirstWord = leadingTokens.Any(token => token.Value == word);
        var suggestions = FindFullCommands(parsed.RootCommandResult.Command, word).ToArray();
        if (isFirstWord && suggestions.Length > 0)
        {
            return $"unknown command '{word}': use '{string.Join("' or '", suggestions)}'";
        }

        var expectsCommand = parsed.CommandResult.Command is { Subcommands.Count: > 0, Arguments.Count: 0 };
        return expectsCommand ? $"unknown command '{word}'" : $"unexpected argument '{word}'";
    }

    // The first word may be a command of the server program, or a subcommand that was typed without its group.
    private static IEnumerable<string> FindFullCommands(Command root, string word)
    {
        if (word is "inspect" or "dump" or "diff" or "salvage")
        {
            return [$"vectron-placementdriver {word} PATH"];
        }

        return
            from parent in root.Subcommands
            from subcommand in parent.Subcommands
            where subcommand.Name == word
            select string.Join(' ', ["vectron-pd", parent.Name, word, .. subcommand.Arguments.Select(FormatArgument)]);
    }

    private static bool OnlyGroupsSubcommands(Command command) => command.Action is null;

    // Rewords the errors about missing values, and keeps the parser's message for all other errors.
    private static string DescribeError(ParseError error)
    {
        var isValueMissing = error.SymbolResult is { Tokens.Count: 0 };
        if (!isValueMissing)
        {
            return error.Message;
        }

        return error.SymbolResult switch
        {
            ArgumentResult { Parent: CommandResult } result => DescribeMissingArgument(result.Argument),

            // The parser treats the value of an option as an argument of that option.
            ArgumentResult { Parent: OptionResult option } => DescribeMissingOption(option),
            OptionResult result when AcceptsValue(result.Option) => DescribeMissingOption(result),
            _ => error.Message,
        };
    }

    private static string DescribeMissingArgument(Argument argument) =>
        $"{FormatPlaceholder(argument)} is missing: {argument.Description}";

    private static string DescribeMissingOption(OptionResult result)
    {
        var isNameTyped = result.IdentifierToken is not null;
        var problem = isNameTyped ? "needs a value" : "is missing";
        return $"{result.Option.Name} {problem}: {result.Option.Description}";
    }

    private static bool AcceptsValue(Option option) => option.Arity.MaximumNumberOfValues > 0;

    private static string FormatUsage(Command command, string path)
    {
        // The recursive options are the global options, which the usage leaves out.
        var options = command.Options.Where(option => !option.Hidden && !option.Recursive);
        string[] parts = [path, .. command.Arguments.Select(FormatArgument), .. options.Select(FormatOption)];
        var directUsage = string.Join(' ', parts);
        if (command.Subcommands.Count == 0)
        {
            return directUsage;
        }

        var subcommandNames = string.Join('|', command.Subcommands.Select(subcommand => subcommand.Name));
        var subcommandUsage = $"{path} {subcommandNames}";
        return OnlyGroupsSubcommands(command) ? subcommandUsage : $"{directUsage}, or {subcommandUsage}";
    }

    private static string FormatArgument(Argument argument)
    {
        var placeholder = FormatPlaceholder(argument);
        var isOptional = argument.Arity.MinimumNumberOfValues == 0;
        return isOptional ? $"[{placeholder}]" : placeholder;
    }

    private static string FormatPlaceholder(Argument argument)
    {
        var name = argument.HelpName ?? argument.Name;
        var isRepeatable = argument.Arity.MaximumNumberOfValues > 1;
        return isRepeatable ? $"<{name}>..." : $"<{name}>";
    }

    private static string FormatOption(Option option)
    {
        var isFlag = option.Arity.MinimumNumberOfValues == 0 && option.Arity.MaximumNumberOfValues <= 1;
        var valueName = option.HelpName ?? "value";
        var text = isFlag ? option.Name : $"{option.Name} <{valueName}>";
        return option.Required ? text : $"[{text}]";
    }
}
