using System.Collections.Immutable;
using System.Text;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Messages;

/// <summary>Stores message templates by code and fills them in, identically on every machine.</summary>
internal sealed class MessageTable
{
    private readonly ImmutableArray<string?> templates;
    private readonly Func<string, string> quote;

    /// <summary>
    /// Creates a table of templates. "{0}" is the first argument, "{0:q}" is that argument in quotes, and "{0:shard}"
    /// is a count with its noun: "1 shard" or "2 shards".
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
        for (var i = template.IndexOf('{', StringComparison.Ordinal); i >= 0; i = template.IndexOf('{', i + 1))
        {
            // The digit after the opening brace is the argument's index.
            var argumentIndex = template[i + 1] - '0';
            count = Math.Max(count, argumentIndex + 1);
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
        var text = new StringBuilder(template.Length + 32);
        for (var i = 0; i < template.Length; i++)
        {
            if (template[i] != '{')
            {
                text.Append(template[i]);
                continue;
            }

            // A placeholder is "{", a one-digit argument index, an optional ":format", and "}".
            var argument = message.Arguments[template[i + 1] - '0'];
            var end = template.IndexOf('}', i);
            var format = template[(i + 2)..end].TrimStart(':');
            text.Append(format switch
            {
                "" => Render(argument),
                "q" => quote(Render(argument)),
                var noun => argument.Number is { } count ? Plural.Of(count, noun) : $"{Render(argument)} {noun}s",
            });
            i = end;
        }

        return text.ToString();
    }

    private string Render(MessageArgument argument) => argument switch
    {
        { Message: { } nested } => Render(nested),
        { List: { IsDefault: false } list } => string.Join(", ", list.Select(Render)),
        _ => argument.ToString(),
    };
}
