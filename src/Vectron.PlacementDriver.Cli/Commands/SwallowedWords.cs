using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using Vectron.PlacementDriver.Cli.Commands.Collections;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Finds words that the parser would silently misread. It takes any word for a value where a value is possible, even
/// <c>--dry-run</c>, and it turns a switch on whatever follows its equals sign.
/// </summary>
internal static class SwallowedWords
{
    /// <summary>Describes the first such word of a command line; null if there is none.</summary>
    /// <param name="args">The words of the command line.</param>
    /// <param name="parsed">What the parser made of them.</param>
    public static string? FindProblem(string[] args, ParseResult parsed)
    {
        var onlyPrintsHelp = parsed.Errors.Count == 0 && parsed.Action != parsed.CommandResult.Command.Action;
        if (onlyPrintsHelp)
        {
            return null;
        }

        // Everything after "--" is meant as a value.
        string[] words = [.. args.TakeWhile(word => word != "--")];
        return FindSwitchWithValue(words, parsed.CommandResult.Command)
            ?? FindMisreadOption(words, parsed.RootCommandResult.Command)
            ?? FindNameAmongValues(CommandTree.Parse(parsed.RootCommandResult.Command, words));
    }

    private static string? FindSwitchWithValue(string[] words, Command command)
    {
        foreach (var word in words)
        {
            var name = OptionWord.GetName(word);
            var option = command.Options.FirstOrDefault(option => GetNames(option).Contains(name));
            if (option is not Option<bool> || word == name)
            {
                continue;
            }

            // A dry run is harmless, so an empty variable may turn it on.
            var value = word[(name.Length + 1)..];
            var isDryRun = option == ChangeCommand.DryRun && value.Length == 0;
            if (!isDryRun && value.ToUpperInvariant() is not ("TRUE" or "FALSE"))
            {
                return $"{name} is a switch: write {name}, {name}=true or {name}=false";
            }
        }

        return null;
    }

    private static string? FindMisreadOption(string[] words, Command root)
    {
        var knownNames = GetAllOptions(root).SelectMany(GetNames).Select(name => name.TrimStart('-')).ToHashSet();

        // The parser does not say whether a value was a separate word. So parse the line without attached dashes.
        var values = GetValues(CommandTree.Parse(root, [.. words.Select(HideAttachedDash)]).CommandResult).ToArray();
        foreach (var (owner, word) in values)
        {
            if (!IsVectorId(owner) && OptionWord.Matches(word, knownNames))
            {
                return DescribeSwallowed(owner, OptionWord.GetName(word));
            }
        }

        // The parser also splits a long option with one dash: it reads -yes as -y and the value "es".
        var splitOption = words
            .Where(word => OptionWord.Matches(word, knownNames) && !values.Any(value => value.Word == word))
            .Select(OptionWord.GetName)
            .FirstOrDefault(name => name is ['-', not '-', _, ..] && knownNames.Contains(name[1..]));
        return splitOption is null ? null : $"unknown option '{splitOption}': write '-{splitOption}'";
    }

    // A list takes every word that follows it, even an option whose dashes were forgotten.
    private static string? FindNameAmongValues(ParseResult parsed)
    {
        var command = parsed.CommandResult;
        foreach (var owner in command.Children)
        {
            var furtherValues = parsed.Tokens.Zip(parsed.Tokens.Skip(1))
                .Where(pair => IsValueOf(owner, pair.First) && IsValueOf(owner, pair.Second))
                .Select(pair => pair.Second.Value);
            foreach (var word in furtherValues.Where(word => !IsChoiceOf(owner, word)))
            {
                if (FindOptionWithoutDashes(command.Command, word) is { } name)
                {
                    var way = owner is OptionResult result ? $"{result.Option.Name}={word}" : "it after '--'";
                    return $"'{word}' looks like the option {name}. If it is a value, write {way}";
                }
            }
        }

        return null;
    }

    // Equal words make equal tokens, so only the reference tells where a token stands.
    private static bool IsValueOf(SymbolResult owner, Token token) =>
        owner.Tokens.Any(value => ReferenceEquals(value, token));

    // The values of --clear are the names of other options.
    private static bool IsChoiceOf(SymbolResult owner, string word) =>
        owner is OptionResult result
        && result.Option.GetCompletions(CompletionContext.Empty).Any(choice => choice.Label == word);

    // An operator may also expect a dry run of a command that has none.
    private static string? FindOptionWithoutDashes(Command command, string word) => command.Options
        .Concat(GlobalOptions.All)
        .Select(option => option.Name)
        .Concat([ChangeCommand.DryRun.Name, "--help"])
        .FirstOrDefault(name => OptionWord.Matches($"-{word}", [name[2..]]));

    private static string HideAttachedDash(string word)
    {
        var name = OptionWord.GetName(word);
        var hasAttachedDash = name.StartsWith('-')
            && word[name.Length..] is [_, var first, ..]
            && OptionWord.IsDash(first);
        return hasAttachedDash && !word.Any(char.IsWhiteSpace) ? $"{name}=value" : word;
    }

    // Clients choose the ids of their vectors, and looking one up changes nothing.
    private static bool IsVectorId(SymbolResult owner) =>
        owner is ArgumentResult result && result.Argument == RouteCommand.VectorId;

    private static string DescribeSwallowed(SymbolResult owner, string word) =>
        owner is OptionResult { Option: var option }
            ? $"{option.Name} would take '{word}' as a value: look for a typo or an empty variable. "
                + $"If that is the value, write {option.Name}={word}"
            : $"unknown option '{word}'. If that is a value, write it after '--'";

    // A global option belongs to the command after which it was typed, which may be a parent.
    private static IEnumerable<(SymbolResult Owner, string Word)> GetValues(CommandResult command)
    {
        var ownValues = command.Children
            .Where(child => child is not CommandResult)
            .SelectMany(child => child.Tokens.Select(token => (child, token.Value)));
        return command.Parent is CommandResult parent ? GetValues(parent).Concat(ownValues) : ownValues;
    }

    private static IEnumerable<Option> GetAllOptions(Command command) =>
        command.Options.Concat(command.Subcommands.SelectMany(GetAllOptions));

    private static IEnumerable<string> GetNames(Option option) => option.Aliases.Prepend(option.Name);
}
