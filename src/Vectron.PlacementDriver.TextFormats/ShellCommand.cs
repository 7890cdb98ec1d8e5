using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>Builds the commands that our programs advise, so that a user's text stays one word in a shell.</summary>
public static class ShellCommand
{
    private const string PlainPunctuation = "_-.,:/=@+";
    private const string SpecialInDoubleQuotes = "\"$`\\";

    /// <summary>Builds a command from the program's own words, such as "scrub --all".</summary>
    public static AdviceText Of(string ownWords)
    {
        var line = $"vectron-pd {ownWords}";
        return new AdviceText($"'{line}'", [line]);
    }

    /// <summary>Builds a command that the operator must complete, such as "explain SHARD".</summary>
    public static AdviceText Template(string ownWords) => Of(ownWords).AsTemplate();

    /// <summary>Builds a command about a worker, a shard or a node.</summary>
    public static AdviceText Of(string verb, ulong id, string options = "") =>
        Of(verb, id.ToString(CultureInfo.InvariantCulture), options);

    /// <summary>Builds a command about something that a user has named.</summary>
    /// <param name="verb">The program's own words before the operand, such as "placement set".</param>
    /// <param name="operand">Any text.</param>
    /// <param name="options">The program's own words after the operand.</param>
    public static AdviceText Of(string verb, string operand, string options = "")
    {
        // Quotes do not keep a name like "--all" from being read as an option. Only "--" does.
        string[] words = operand.StartsWith('-')
            ? [verb, options, "--", Quote(operand)]
            : [verb, Quote(operand), options];
        return Of(string.Join(' ', words.Where(word => word.Length > 0)));
    }

    // Uses double quotes, because the text around a command puts it between single ones.
    private static string Quote(string word)
    {
        // zsh replaces a word like "=ls" with that program's path.
        if (word is [not '=', ..] && word.All(IsPlain))
        {
            return word;
        }

        var quoted = new StringBuilder("\"");
        foreach (var character in word)
        {
            if (character == '!')
            {
                // An interactive shell expands its history within double quotes, and would keep a backslash there.
                quoted.Append("\"\\!\"");
                continue;
            }

            if (SpecialInDoubleQuotes.Contains(character, StringComparison.Ordinal))
            {
                quoted.Append('\\');
            }

            quoted.Append(character);
        }

        return quoted.Append('"').ToString();
    }

    private static bool IsPlain(char character) =>
        char.IsLetterOrDigit(character) || PlainPunctuation.Contains(character, StringComparison.Ordinal);
}
