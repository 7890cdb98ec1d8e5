using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Stores message templates by code and fills them in, identically on every machine.</summary>
internal sealed partial class MessageTable
{
    private const string CommandPrefix = "vectron-pd ";

    private readonly ImmutableArray<string?> templates;
    private readonly Func<string, string> quote;

    /// <summary>
    /// Creates a table of templates. "{0}" is the first argument, "{0:q}" is that argument in quotes, and "{0:shard}"
    /// is a count with its noun: "1 shard" or "2 shards". "{0:vectron-pd scrub NAME}" is that command, with the
    /// argument as the one word NAME.
    /// </summary>
    public MessageTable(Func<string, string> quote, ReadOnlySpan<(MessageCode Code, string Template)> templates)
    {
        var byCode = new string?[Enum.GetValues<MessageCode>().Length];
        foreach (var (code, template) in templates)
        {
            byCode[(int)code] = template;
        }

        this.templates = [.. byCode];
        this.quote = quote;
    }

    /// <summary>Finds the template of a code; null if the table has no template for the code.</summary>
    public string? FindTemplate(MessageCode code) => templates[(int)code];

    /// <summary>How many arguments a code's template needs.</summary>
    public int CountArguments(MessageCode code)
    {
        var count = 0;
        var template = templates[(int)code] ?? "";
        for (var i = 0; i < template.Length; i++)
        {
            if (template[i] == '{')
            {
                var argumentIndex = ReadArgumentIndex(template, openingBrace: i);
                count = Math.Max(count, argumentIndex + 1);
            }
        }

        return count;
    }

    /// <summary>Converts a message to text.</summary>
    public string Render(CodedMessage message)
    {
        if (message.Code is not { } code)
        {
            return message.Text;
        }

        // Level1Messages and ForecastMessages cover only some codes. The others use the current English template.
        var template = FindTemplate(code) ?? EnglishMessages.Table.FindTemplate(code) ?? code.ToString();
        return Fill(template, message);
    }

    /// <summary>Lists the commands in a message's own words. An argument cannot pass for one.</summary>
    public IEnumerable<string> FindCommands(CodedMessage message)
    {
        var template = message.Code is { } code ? FindTemplate(code) ?? "" : "";
        var own = CommandPattern().Matches(template).Select(match => Fill(match.Value, message)[1..^1]);
        var nested = message.Arguments.Select(argument => argument.Message).OfType<CodedMessage>();
        return own.Concat(nested.SelectMany(FindCommands));
    }

    [GeneratedRegex($@"'{CommandPrefix}[^']+'|\{{\d:{CommandPrefix}[^}}]+\}}")]
    private static partial Regex CommandPattern();

    private string Fill(string template, CodedMessage message)
    {
        var text = new StringBuilder(template.Length + 32);
        for (var i = 0; i < template.Length; i++)
        {
            if (template[i] != '{')
            {
                text.Append(template[i]);
                continue;
            }

            // A placeholder is "{", a one-digit argument index, an optional ":format", and "}".
            var argument = message.Arguments[ReadArgumentIndex(template, openingBrace: i)];
            var afterIndex = i + "{0".Length;
            var closingBrace = template.IndexOf('}', i);
            var format = template[afterIndex..closingBrace].TrimStart(':');
            text.Append(RenderPlaceholder(argument, format));
            i = closingBrace;
        }

        return text.ToString();
    }

    // The index is the digit after the opening brace.
    private static int ReadArgumentIndex(string template, int openingBrace) => template[openingBrace + 1] - '0';

    private string RenderPlaceholder(MessageArgument argument, string format) => format switch
    {
        "" => RenderArgument(argument),
        "q" => quote(RenderArgument(argument)),
        _ when format.StartsWith(CommandPrefix, StringComparison.Ordinal) => RenderCommand(argument, format),
        _ => RenderCount(argument, noun: format),
    };

    private string RenderCommand(MessageArgument argument, string format)
    {
        var around = format[CommandPrefix.Length..].Split("NAME", StringSplitOptions.TrimEntries);
        return ShellCommand.Of(verb: around[0], RenderArgument(argument), options: around[1]).Text;
    }

    private string RenderCount(MessageArgument argument, string noun) =>
        argument.Number is { } count ? Plural.Of(count, noun) : $"{RenderArgument(argument)} {noun}s";

    private string RenderArgument(MessageArgument argument) => argument switch
    {
        { Message: { } nested } => Render(nested),
        { IsList: true } => string.Join(", ", argument.List.Select(RenderArgument)),
        _ => argument.ToString(),
    };
}
